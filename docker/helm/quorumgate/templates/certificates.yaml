{{- if include "quorumgate.generatesCertificates" . }}
{{- $secret := include "quorumgate.certificateSecret" . }}
# The first pod to start fills this Secret. It has no data here, so applying it again keeps the certificates.
apiVersion: v1
kind: Secret
metadata:
  {{- include "quorumgate.metadata" (list . "-certificates") | nindent 2 }}
  {{ include "quorumgate.pruneLast" . }}
  labels:
    {{- include "quorumgate.objectLabels" (list .) | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "quorumgate.metadata" (list . "-certificates") | nindent 2 }}
  {{ include "quorumgate.pruneLast" . }}
  labels:
    {{- include "quorumgate.objectLabels" (list .) | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ $secret }}], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "quorumgate.metadata" (list . "-certificates") | nindent 2 }}
  {{ include "quorumgate.pruneLast" . }}
  labels:
    {{- include "quorumgate.objectLabels" (list .) | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $secret }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "quorumgate.serviceAccount" . }}}
{{- end }}
