{{- $name := include "quorumgate.name" . }}
{{- $nodes := printf "%s-nodes" $name }}
{{- $web := include "quorumgate.webSecret" . }}
{{- $isGenerated := include "quorumgate.generatesCertificates" . }}
{{- $certificates := include "quorumgate.certificateSecret" . }}
{{- $isHttps := include "quorumgate.tlsToPods" . }}
{{- $data := include "quorumgate.dataVolume" . }}
{{- $takeover := include "quorumgate.takeover" . | fromJson }}
{{- $backup := .Values.backup | default dict }}
{{- $rules := (.Values.rulesConfigMap).name }}
{{- $teams := (.Values.rulesConfigMap).names }}
{{- if gt (len (compact (list .Values.rules $rules $teams))) 1 }}{{ fail "set only one of rules, rulesConfigMap.name and rulesConfigMap.names" }}{{ end }}
{{- $rulesKey := (and (or $rules $teams) .Values.rulesConfigMap.key) | default "rules.yml" }}
{{- if .Values.rules }}{{ $rules = printf "%s-rules" $name }}{{ end }}
{{- /* The values may have their own volume for /tmp, or one with that name. */}}
{{- $tmp := "tmp" }}
{{- range .Values.extraVolumes }}{{ if eq .name "tmp" }}{{ $tmp = "quorumgate-tmp" }}{{ end }}{{ end }}
{{- range .Values.extraVolumeMounts }}{{ if eq (clean .mountPath) "/tmp" }}{{ $tmp = "" }}{{ end }}{{ end }}
{{- if eq (clean .Values.persistentVolume.mountPath) "/tmp" }}{{ $tmp = "" }}{{ end }}
# These settings are not part of the pods, so that a change restarts none of them. A node reads them at its next start.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "quorumgate.metadata" (list . "") | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list .) | nindent 4 }}
data:
  QUORUMGATE_CLUSTER_INITIAL_MEMBERS: {{ include "quorumgate.initialMembers" . }}
  # If the cluster exists, a node with an empty volume waits to be added: quorumgate member add, or replace.
  QUORUMGATE_CLUSTER_AUTO_JOIN: "true"
  {{- with $backup.restoreFrom }}
  QUORUMGATE_BACKUP_RESTORE_FROM: {{ ternary . (print "/backups/" .) (isAbs .) | quote }}
  {{- end }}
  {{- with compact (.Values.maintenance | default list) }}
  QUORUMGATE_MAINTENANCE: {{ join " " . | quote }}
  {{- end }}
  # For commands: kubectl exec {{ $name }}-0 -- quorumgate status
  QUORUMGATE_ENDPOINTS: {{ include "quorumgate.endpoints" . }}
{{- with .Values.rules }}
---
# The nodes reload this file, so a change restarts none of them.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "quorumgate.metadata" (list $ "-rules") | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list $) | nindent 4 }}
data:
  rules.yml: {{ toJson . }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "quorumgate.metadata" (list . "") | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list .) | nindent 4 }}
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
    type: {{ (.Values.strategy).type | default "RollingUpdate" }}
    {{- /* Nodes are always updated one by one, so maxSurge and maxUnavailable have no effect. */}}
    {{- if ne (toString (.Values.strategy).type) "OnDelete" }}
    # Without a partition, a pod that is deleted during an update would come back with the old values.
    rollingUpdate: {partition: {{ ((.Values.strategy).rollingUpdate).partition | default 0 }}}
    {{- end }}
  # A change of the number of nodes never deletes data.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      {{- include "quorumgate.labels" . | nindent 6 }}
      {{- if $isGenerated }}
      # A selector is immutable, so Kubernetes rejects a rolling update to or from other certificates, which would split the cluster.
      quorumgate.dev/certificates: generated
      {{- end }}
  template:
    metadata:
      labels:
        {{- include "quorumgate.labels" . | nindent 8 }}
        {{- if $isGenerated }}
        quorumgate.dev/certificates: generated
        {{- end }}
        {{- with omit (.Values.podLabels | default dict) "app.kubernetes.io/name" }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- /* Without it, "kubectl exec" and "kubectl logs" mention the init container each time. */}}
      {{- $default := ternary (dict "kubectl.kubernetes.io/default-container" "quorumgate") dict (not (empty $isGenerated)) }}
      {{- with mergeOverwrite $default (.Values.podAnnotations | default dict) }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # The node does not use the API of Kubernetes, and must not get flags from the names of services.
      automountServiceAccountToken: {{ .Values.automountServiceAccountToken | default false }}
      enableServiceLinks: false
      {{- with include "quorumgate.serviceAccount" . }}
      serviceAccountName: {{ . }}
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
      {{- with include "quorumgate.spread" . }}
      topologySpreadConstraints:
        {{- . | nindent 8 }}
      {{- end }}
      {{- with .Values.hostAliases }}
      hostAliases:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "quorumgate.affinity" . }}
      # Two nodes on the same machine would fail together.
      affinity:
        {{- . | nindent 8 }}
      {{- end }}
      {{- if or .Values.extraInitContainers $isGenerated }}
      initContainers:
        {{- with .Values.extraInitContainers }}
        {{- include "quorumgate.containers" (list $ .) | nindent 8 }}
        {{- end }}
        {{- if $isGenerated }}
        # Only this container has a token. It copies the files, because a mounted Secret would stay empty for a minute or two.
        - name: quorumgate-certificates
          image: {{ include "quorumgate.image" (list . .Values.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - tls
            - kubernetes
            - --secret={{ $certificates }}
            - --dir=/etc/quorumgate/cluster-tls
            - --admin-port=9192
            # As many names as the cluster can have pods.
            {{- range until 5 }}
            - {{ $name }}-{{ . }}.{{ $nodes }}
            {{- end }}
          resources:
            {{- include "quorumgate.nodeResources" . | nindent 12 }}
          securityContext:
            {{- toYaml .Values.containerSecurityContext | nindent 12 }}
          volumeMounts:
            - {name: quorumgate-token, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true}
            - {name: cluster-tls, mountPath: /etc/quorumgate/cluster-tls}
            - {name: {{ $tmp | default "quorumgate-tmp" }}, mountPath: /tmp}
        {{- end }}
      {{- end }}
      containers:
        - name: quorumgate
          image: {{ include "quorumgate.image" (list . .Values.image) }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: {{ include "quorumgate.arguments" . }}
          envFrom:
            - configMapRef: {name: {{ $name }}}
          env:
            - name: QUORUMGATE_CLUSTER_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NODES_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: QUORUMGATE_CLUSTER_ADVERTISE_ADDRESS, value: "$(QUORUMGATE_CLUSTER_NODE_ID).{{ $nodes }}:9191"}
            # On all addresses, because the name of the pod may not be known yet when it starts.
            - {name: QUORUMGATE_CLUSTER_LISTEN_ADDRESS, value: ":9191"}
            - {name: QUORUMGATE_ADMIN_LISTEN_ADDRESS, value: ":9192"}
            # Only HAProxy connects to it. The usual port, 4317, may belong to a collector in the same pod.
            - {name: QUORUMGATE_OTLP_GRPC_LISTEN_ADDRESS, value: ":9193"}
            # Longer than HAProxy needs to detect that the node is not ready.
            - {name: QUORUMGATE_SHUTDOWN_DELAY, value: 5s}
            {{- if not (contains `"QUORUMGATE_STORAGE_PATH"` (toJson .Values.extraVars)) }}
            - {name: QUORUMGATE_STORAGE_PATH, value: {{ .Values.persistentVolume.mountPath }}}
            {{- end }}
            {{- if $web }}
            - {name: QUORUMGATE_WEB_CONFIG_FILE, value: /etc/quorumgate/web/web-config{{ if and $isHttps (not ((.Values.webConfiguration).existingSecret).name) }}-tls{{ end }}.yaml}
            {{- end }}
            {{- if $teams }}
            - {name: QUORUMGATE_RULES_FILE, value: /etc/quorumgate/rules}
            {{- else if $rules }}
            - {name: QUORUMGATE_RULES_FILE, value: {{ print "/etc/quorumgate/rules/" $rulesKey | quote }}}
            {{- end }}
            {{- if and $backup.existingClaim (not $backup.suspend) }}
            - {name: QUORUMGATE_BACKUP_PATH, value: /backups}
            - {name: QUORUMGATE_BACKUP_INTERVAL, value: {{ $backup.interval | default "6h" | quote }}}
            - {name: QUORUMGATE_BACKUP_KEEP, value: {{ $backup.keep | default 28 | quote }}}
            {{- end }}
            {{- with .Values.profile }}
            - {name: QUORUMGATE_PROFILE, value: {{ . }}}
            {{- end }}
            {{- with .Values.trustedProxies }}
            - {name: QUORUMGATE_WEB_TRUSTED_PROXIES, value: {{ join "," . | quote }}}
            {{- end }}
            {{- if (.Values.clusterTls).insecure }}
            - {name: QUORUMGATE_CLUSTER_INSECURE, value: "true"}
            {{- end }}
            {{- if $certificates }}
            - {name: QUORUMGATE_CLUSTER_TLS_CERT_FILE, value: /etc/quorumgate/cluster-tls/tls.crt}
            - {name: QUORUMGATE_CLUSTER_TLS_KEY_FILE, value: /etc/quorumgate/cluster-tls/tls.key}
            - {name: QUORUMGATE_CLUSTER_TLS_CA_FILE, value: /etc/quorumgate/cluster-tls/ca.crt}
            {{- if (.Values.clusterTls).secretName }}
            - {name: QUORUMGATE_CLUSTER_TLS_ALLOWED_NAMES, value: {{ prepend (.Values.clusterTls.allowedNames | default list) (printf "*.%s-nodes" $name) | join "," | quote }}}
            {{- end }}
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
            - {name: grpc, containerPort: 9193}
          resources:
            {{- include "quorumgate.nodeResources" . | nindent 12 }}
          {{- if .Values.liveness.enabled }}
          # Restoring a backup takes time, and a pod in maintenance never passes this probe. So it has a day.
          startupProbe:
            httpGet: {path: "{{ include "quorumgate.routePrefix" . }}/-/healthy?scope=process", port: http{{ if $isHttps }}, scheme: HTTPS{{ end }}}
            periodSeconds: 2
            failureThreshold: 43200
            terminationGracePeriodSeconds: 30
          # Whether the process works. Having no leader does not count, or Kubernetes would restart the remaining nodes.
          # A failed probe runs the preStop hook, too. With the grace period of the pod, a hung node might be left for a day.
          livenessProbe:
            {{- $probe := merge (deepCopy (.Values.liveness.probe | default dict)) (dict "terminationGracePeriodSeconds" 30) }}
            {{- include "quorumgate.probe" (list . $probe "/-/healthy?scope=process") | nindent 12 }}
          {{- end }}
          {{- if .Values.readiness.enabled }}
          # Whether a majority has just confirmed that this node is current. An update continues only then.
          readinessProbe:
            {{- $path := ((.Values.readiness.probe).httpGet).path | toString | regexFind "/-/.*" | default "/-/ready" }}
            {{- include "quorumgate.probe" (list . .Values.readiness.probe $path) | nindent 12 }}
          {{- end }}
          lifecycle:
            {{- with (.Values.lifecycle).postStart }}
            postStart: {{ toJson . }}
            {{- end }}
            preStop:
              # Moves leadership away before this node stops. If another node is down, the rest may be no majority without this
              # one. It then serves and votes until that node is back. It does not wait if all nodes report that they are
              # being stopped, or if their service was deleted. Bash distinguishes a name that does not exist from a DNS that fails.
              # The command needs the name in the certificate of the node, and must not depend on the DNS.
              exec:
                command:
                  - sh
                  - -c
                  - |
                    case " $QUORUMGATE_MAINTENANCE " in *" $QUORUMGATE_CLUSTER_NODE_ID "*) exit ;; esac
                    host=$QUORUMGATE_CLUSTER_NODE_ID.{{ $nodes }}
                    echo "127.0.0.1 $host" >/tmp/own-host && export QUORUMGATE_JAVA_OPTS=-Djdk.net.hosts.file=/tmp/own-host
                    quorumgate drain "$QUORUMGATE_CLUSTER_NODE_ID" --endpoints "$host:9192" --allow-full-stop --wait {{ max 0 (sub (int .Values.terminationGracePeriodSeconds) 60) }}s &
                    drain=$!
                    lookup() { LC_ALL=C bash -c ": </dev/udp/$1.svc.{{ trimSuffix "." .Values.clusterDomain }}./9" 2>&1; }
                    {
                      until lookup "{{ $nodes }}.$NODES_NAMESPACE" | grep -q 'not known' && lookup kubernetes.default; do sleep 2; done
                      kill $drain
                    } >/dev/null 2>&1 &
                    wait $drain && sleep 5 # other pods that were deleted with this one must still see it
                    kill $! 2>/dev/null || true
          securityContext:
            {{- toYaml .Values.containerSecurityContext | nindent 12 }}
          volumeMounts:
            - {name: {{ $data }}, mountPath: {{ .Values.persistentVolume.mountPath }}{{ with .Values.persistentVolume.subPath }}, subPath: {{ quote . }}{{ end }}}
            {{- with $takeover.mount }}
            - {name: pushgateway-claim, mountPath: {{ . }}, readOnly: true{{ with $.Values.persistentVolume.subPath }}, subPath: {{ quote . }}{{ end }}}
            {{- end }}
            {{- if $backup.existingClaim }}
            - {name: quorumgate-backups, mountPath: /backups}
            {{- end }}
            {{- with $tmp }}
            # The JVM unpacks native libraries there.
            - {name: {{ . }}, mountPath: /tmp}
            {{- end }}
            {{- if $web }}
            - {name: web, mountPath: /etc/quorumgate/web}
            {{- end }}
            {{- if or $rules $teams }}
            - {name: quorumgate-rules, mountPath: /etc/quorumgate/rules}
            {{- end }}
            {{- if $certificates }}
            - {name: cluster-tls, mountPath: /etc/quorumgate/cluster-tls, readOnly: true}
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- include "quorumgate.mounts" (list $ .) | nindent 12 }}
            {{- end }}
        {{- with .Values.extraContainers }}
        {{- include "quorumgate.containers" (list $ .) | nindent 8 }}
        {{- end }}
      volumes:
        - {name: {{ $tmp | default "quorumgate-tmp" }}, emptyDir: {}}
        {{- with $backup.existingClaim }}
        - {name: quorumgate-backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
        {{- end }}
        {{- if $takeover.mount }}
        - {name: pushgateway-claim, persistentVolumeClaim: {claimName: {{ quote $takeover.claim }}, readOnly: true}}
        {{- end }}
        {{- if $web }}
        - {name: web, secret: {secretName: {{ $web }}}}
        {{- end }}
        {{- with $rules }}
        # Optional, so that a deleted ConfigMap does not keep the pods of a running cluster from restarting.
        - {name: quorumgate-rules, configMap: {name: {{ quote . }}, optional: true}}
        {{- end }}
        {{- with $teams }}
        # Each file is named after its ConfigMap, because equal keys would overwrite each other. The ConfigMaps are optional, so
        # that one team cannot keep pods from starting. Instead, a marker makes the node reject the directory without that file.
        # The markers are part of the pod, so they change together with its ConfigMaps. Their content does not matter.
        - name: quorumgate-rules
          projected:
            sources:
              - configMap:
                  name: {{ $name }}
                  items:
                    {{- range . }}
                    - {key: QUORUMGATE_CLUSTER_AUTO_JOIN, path: {{ printf "%s.yml.required" . | quote }}}
                    {{- end }}
              {{- range . }}
              - configMap: {name: {{ quote . }}, optional: true, items: [{key: {{ quote $rulesKey }}, path: {{ printf "%s.yml" . | quote }}}]}
              {{- end }}
        {{- end }}
        {{- if $isGenerated }}
        - {name: cluster-tls, emptyDir: {medium: Memory}}
        - name: quorumgate-token
          projected:
            sources:
              - serviceAccountToken: {path: token}
              - configMap: {name: kube-root-ca.crt}
              - downwardAPI: {items: [{path: namespace, fieldRef: {fieldPath: metadata.namespace}}]}
        {{- else if $certificates }}
        - {name: cluster-tls, secret: {secretName: {{ $certificates }}}}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: {{ $data }}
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
