{{- include "quorumgate.check" . }}
{{- $name := include "quorumgate.name" . }}
# The service for clients and Prometheus. It leads to HAProxy.
apiVersion: v1
kind: Service
metadata:
  {{- include "quorumgate.metadata" (list . "") | nindent 2 }}
  labels:
    app.kubernetes.io/component: gateway
    {{- /* The Pushgateway's chart gives podLabels to all objects, and monitors may select the service by them. */}}
    {{- $custom := omit (merge dict (.Values.serviceLabels | default dict) (.Values.podLabels | default dict)) "app.kubernetes.io/name" "app.kubernetes.io/component" }}
    {{- include "quorumgate.objectLabels" (list . $custom) | nindent 4 }}
  {{- with .Values.serviceAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.service }}
  type: {{ .type }}
  {{- with .clusterIP }}
  clusterIP: {{ . }}
  {{- end }}
  {{- if (.ipDualStack).enabled }}
  ipFamilies: {{ toJson .ipDualStack.ipFamilies }}
  ipFamilyPolicy: {{ .ipDualStack.ipFamilyPolicy }}
  {{- end }}
  {{- with .loadBalancerIP }}
  loadBalancerIP: {{ . }}
  {{- end }}
  {{- with .loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- $balancer := $.Values.balancer }}
  internalTrafficPolicy: {{ .internalTrafficPolicy | default "Cluster" }}
  {{- if semverCompare ">=1.34.0-0" $.Capabilities.KubeVersion.Version }}
  # A client uses the HAProxy on its own machine, if that is ready. Otherwise it could be sent to one on a lost machine, until
  # Kubernetes detects the loss after 40 seconds.
  trafficDistribution: PreferSameNode
  {{- end }}
  {{- if ne .type "ClusterIP" }}
  {{- /* Only a load balancer checks which machines have a ready HAProxy. */}}
  {{- $isEverywhere := and (eq $balancer.kind "DaemonSet") (not (or $balancer.nodeSelector $balancer.affinity $balancer.tolerations)) }}
  externalTrafficPolicy: {{ ternary "Local" "Cluster" (and $isEverywhere (eq .type "LoadBalancer")) }}
  {{- end }}
  selector:
    {{- include "quorumgate.balancerLabels" $ | nindent 4 }}
  ports:
    - name: {{ .portName }}
      port: {{ .port }}
      targetPort: http
      {{- with and (ne .type "ClusterIP") .nodePort }}
      nodePort: {{ . }}
      {{- end }}
      {{- with .appProtocol }}
      appProtocol: {{ . }}
      {{- end }}
    {{- if ($balancer.plaintext).enabled }}
    - {name: plaintext, port: {{ $balancer.plaintext.port | default 9080 }}, targetPort: plaintext}
    {{- end }}
  {{- end }}
---
# The names of the nodes for each other. They need these names before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "quorumgate.metadata" (list . "-nodes") | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list .) | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "quorumgate.labels" . | nindent 4 }}
  ports:
    - {name: http, port: 9091, targetPort: http}
    - {name: raft, port: 9191, targetPort: raft}
    - {name: admin, port: 9192, targetPort: admin}
{{- range $i := until (int .Values.replicaCount) }}
---
{{- if not $i }}
# For HAProxy, which checks the nodes itself: a fixed address for each node, even if its pod gets another one. With the names
# above, it would learn the new address up to half a minute late, when the next node may be down already.
{{- end }}
apiVersion: v1
kind: Service
metadata:
  {{- include "quorumgate.metadata" (list $ (printf "-%d" $i)) | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list $) | nindent 4 }}
    app.kubernetes.io/component: node
spec:
  publishNotReadyAddresses: true
  selector:
    {{- include "quorumgate.labels" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $i }}
  ports:
    - {name: http, port: 9091, targetPort: http}
    - {name: grpc, port: 9193, targetPort: grpc}
{{- end }}
