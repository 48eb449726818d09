{{- with .Values.networkPolicy }}
# Operators run commands in a pod (kubectl exec), so they need no other access.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "quorumgate.metadata" (list $ "") | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list $) | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "quorumgate.labels" $ | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: http}
      {{- with .customSelectors }}
      from:
        - podSelector:
            matchLabels:
              {{- include "quorumgate.balancerLabels" $ | nindent 14 }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
    - ports:
        - {port: grpc}
      from:
        - podSelector:
            matchLabels:
              {{- include "quorumgate.balancerLabels" $ | nindent 14 }}
    - ports:
        - {port: raft}
        - {port: admin}
      from:
        - podSelector:
            matchLabels:
              {{- include "quorumgate.labels" $ | nindent 14 }}
{{- with .customSelectors }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "quorumgate.metadata" (list $ "-balancer") | nindent 2 }}
  labels:
    {{- include "quorumgate.balancerObjectLabels" $ | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "quorumgate.balancerLabels" $ | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- toYaml . | nindent 8 }}
{{- end }}
{{- end }}
{{- with .Values.podDisruptionBudget }}
---
# When machines are drained, one node stops at a time: two of three must remain.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "quorumgate.metadata" (list $ "") | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list $) | nindent 4 }}
spec:
  {{- if .minAvailable }}
  minAvailable: {{ .minAvailable }}
  {{- else }}
  maxUnavailable: {{ ternary 1 .maxUnavailable (kindIs "invalid" .maxUnavailable) }}
  {{- end }}
  {{- with .unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "quorumgate.labels" $ | nindent 6 }}
{{- end }}
{{- if and (eq .Values.balancer.kind "Deployment") (gt (int .Values.balancer.replicaCount) 1) }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "quorumgate.metadata" (list . "-balancer") | nindent 2 }}
  labels:
    {{- include "quorumgate.balancerObjectLabels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "quorumgate.balancerLabels" . | nindent 6 }}
{{- end }}
