{{- $name := include "quorumgate.name" . }}
{{- $nodes := printf "%s-nodes" $name }}
{{- $web := include "quorumgate.webSecret" . }}
# The members. They are not part of the pods, so that a change restarts none of them. A node that cannot start reads them at its
# next attempt.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "quorumgate.metadata" (list . "") | nindent 2 }}
  labels:
    {{- include "quorumgate.labels" . | nindent 4 }}
data:
  {{- if .Values.founded }}
  # Without effect on a node that has its data. Other nodes wait to be added: quorumgate member add, or replace.
  QUORUMGATE_CLUSTER_JOIN: {{ include "quorumgate.endpoints" . }}
  {{- else }}
  QUORUMGATE_CLUSTER_INITIAL_MEMBERS: {{ include "quorumgate.initialMembers" . }}
  {{- end }}
  # For commands: kubectl exec {{ $name }}-0 -- quorumgate status
  QUORUMGATE_ENDPOINTS: {{ include "quorumgate.endpoints" . }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "quorumgate.metadata" (list . "") | nindent 2 }}
  labels:
    {{- include "quorumgate.labels" . | nindent 4 }}
  {{- with .Values.deploymentAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $nodes }}
  # No node is ready without a majority, so pods must not wait for each other when they start. Updates still go one by one. The
  # preStop hook below waits for missing nodes.
  podManagementPolicy: Parallel
  updateStrategy:
    {{- toYaml .Values.strategy | nindent 4 }}
  # A change of the number of nodes never deletes data.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      {{- include "quorumgate.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "quorumgate.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # The node does not use the API of Kubernetes, and must not get flags from the names of services.
      automountServiceAccountToken: {{ .Values.automountServiceAccountToken }}
      enableServiceLinks: false
      {{- if or .Values.serviceAccount.create .Values.serviceAccount.name }}
      serviceAccountName: {{ .Values.serviceAccount.name | default $name }}
      {{- end }}
      {{- with include "quorumgate.pullSecrets" . | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      # The maximum time that a stopping node waits until the others are a majority without it. To stop it immediately: kubectl
      # exec NAME -- sh -c 'kill 1'
      terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
      securityContext:
        {{- toYaml .Values.securityContext | nindent 8 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.hostAliases }}
      hostAliases:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if .Values.affinity }}
      affinity:
        {{- toYaml .Values.affinity | nindent 8 }}
      {{- else if eq .Values.podAntiAffinity "hard" }}
      # Two nodes on the same machine would fail together.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: {{ .Values.podAntiAffinityTopologyKey }}
              labelSelector:
                matchLabels:
                  {{- include "quorumgate.labels" . | nindent 18 }}
      {{- else if eq .Values.podAntiAffinity "soft" }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: {{ .Values.podAntiAffinityTopologyKey }}
                labelSelector:
                  matchLabels:
                    {{- include "quorumgate.labels" . | nindent 20 }}
      {{- end }}
      {{- with .Values.extraInitContainers }}
      initContainers:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: quorumgate
          image: {{ include "quorumgate.image" (list . .Values.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: {{ concat (list "serve") .Values.extraArgs | toJson }}
          envFrom:
            - configMapRef: {name: {{ $name }}}
          env:
            - name: QUORUMGATE_CLUSTER_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - {name: QUORUMGATE_CLUSTER_ADVERTISE_ADDRESS, value: "$(QUORUMGATE_CLUSTER_NODE_ID).{{ $nodes }}:9191"}
            # On all addresses, because the name of the pod may not be known yet when it starts.
            - {name: QUORUMGATE_CLUSTER_LISTEN_ADDRESS, value: ":9191"}
            - {name: QUORUMGATE_ADMIN_LISTEN_ADDRESS, value: ":9192"}
            # Longer than HAProxy needs to detect that the node is not ready.
            - {name: QUORUMGATE_SHUTDOWN_DELAY, value: 5s}
            {{- if ne .Values.persistentVolume.mountPath "/data" }}
            - {name: QUORUMGATE_STORAGE_PATH, value: {{ .Values.persistentVolume.mountPath }}}
            {{- end }}
            {{- if $web }}
            - {name: QUORUMGATE_WEB_CONFIG_FILE, value: /etc/quorumgate/web/web-config.yaml}
            {{- end }}
            {{- if .Values.clusterTls.secretName }}
            - {name: QUORUMGATE_CLUSTER_TLS_CERT_FILE, value: /etc/quorumgate/cluster-tls/tls.crt}
            - {name: QUORUMGATE_CLUSTER_TLS_KEY_FILE, value: /etc/quorumgate/cluster-tls/tls.key}
            - {name: QUORUMGATE_CLUSTER_TLS_CA_FILE, value: /etc/quorumgate/cluster-tls/ca.crt}
            # For commands.
            - {name: QUORUMGATE_TLS_CERT_FILE, value: /etc/quorumgate/cluster-tls/tls.crt}
            - {name: QUORUMGATE_TLS_KEY_FILE, value: /etc/quorumgate/cluster-tls/tls.key}
            - {name: QUORUMGATE_TLS_CA_FILE, value: /etc/quorumgate/cluster-tls/ca.crt}
            {{- end }}
            {{- with .Values.extraVars }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - {name: http, containerPort: 9091}
            - {name: raft, containerPort: 9191}
            - {name: admin, containerPort: 9192}
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          {{- if .Values.liveness.enabled }}
          # Replaying a long log takes time.
          startupProbe:
            httpGet: {path: "/-/healthy?scope=process", port: http}
            periodSeconds: 2
            failureThreshold: 150
            terminationGracePeriodSeconds: 30
          # Whether the process works. Having no leader does not count, or Kubernetes would restart the remaining nodes.
          # A failed probe runs the preStop hook, too. With the grace period of the pod, a hung node might be left for a day.
          livenessProbe:
            {{- toYaml (merge (deepCopy .Values.liveness.probe) (dict "terminationGracePeriodSeconds" 30)) | nindent 12 }}
          {{- end }}
          {{- if .Values.readiness.enabled }}
          # Whether a majority has just confirmed that this node is current. An update continues only then.
          readinessProbe:
            {{- toYaml .Values.readiness.probe | nindent 12 }}
          {{- end }}
          lifecycle:
            preStop:
              # Moves leadership away before this node stops. If another node is down, the rest may be no majority without this
              # one. It then serves and votes until that node is back. It does not wait if all nodes are being stopped.
              exec:
                command:
                  - sh
                  - -c
                  - >-
                    quorumgate drain "$QUORUMGATE_CLUSTER_NODE_ID" --wait {{ max 0 (sub (int .Values.terminationGracePeriodSeconds) 60) }}s
                    --endpoints "$QUORUMGATE_CLUSTER_NODE_ID.{{ $nodes }}:9192" || true
          securityContext:
            {{- toYaml .Values.containerSecurityContext | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: {{ .Values.persistentVolume.mountPath }}{{ with .Values.persistentVolume.subPath }}, subPath: {{ . }}{{ end }}}
            # The JVM unpacks native libraries there.
            - {name: tmp, mountPath: /tmp}
            {{- if $web }}
            - {name: web, mountPath: /etc/quorumgate/web}
            {{- end }}
            {{- if .Values.clusterTls.secretName }}
            - {name: cluster-tls, mountPath: /etc/quorumgate/cluster-tls}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- if $web }}
        - {name: web, secret: {secretName: {{ $web }}}}
        {{- end }}
        {{- with .Values.clusterTls.secretName }}
        - {name: cluster-tls, secret: {secretName: {{ . }}}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- with .Values.persistentVolumeLabels }}
        labels:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- with .Values.persistentVolume.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes: {{ toJson .Values.persistentVolume.accessModes }}
        {{- with .Values.persistentVolume.storageClass }}
        storageClassName: {{ ternary "" . (eq . "-") | quote }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.persistentVolume.size }}}}
