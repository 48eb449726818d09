{{- $name := include "quorumgate.name" . }}
{{- if or .Values.serviceAccount.create (and (include "quorumgate.generatesCertificates" .) (not .Values.serviceAccount.name)) }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "quorumgate.serviceAccount" . }}
  {{- with .Values.namespaceOverride }}
  namespace: {{ . }}
  {{- end }}
  {{- if include "quorumgate.generatesCertificates" . }}
  {{ include "quorumgate.pruneLast" . }}
  {{- end }}
  labels:
    {{- include "quorumgate.objectLabels" (list . .Values.serviceAccountLabels) | nindent 4 }}
automountServiceAccountToken: {{ .Values.automountServiceAccountToken | default false }}
{{- end }}
{{- $web := include "quorumgate.webSecret" . }}
{{- if and $web (not ((.Values.webConfiguration).existingSecret).name) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "quorumgate.metadata" (list . (trimPrefix $name $web)) | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list .) | nindent 4 }}
stringData:
  {{- with include "quorumgate.users" . | trim }}
  web-config.yaml: |
    {{- . | nindent 4 }}
  {{- end }}
  {{- if include "quorumgate.tlsToPods" . }}
  # A file of its own, because a pod must keep the protocol of its probes until it is replaced.
  web-config-tls.yaml: |
    {{- print (include "quorumgate.tlsServerConfig" .) (include "quorumgate.users" .) | nindent 4 }}
  {{- end }}
{{- end }}
{{- if .Values.ingress.enabled }}
{{- $ingress := .Values.ingress }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "quorumgate.metadata" (list . "") | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list .) | nindent 4 }}
  {{- with $ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ . }}
  {{- end }}
  rules:
    {{- range $host := $ingress.hosts | default (list "") }}
    - {{ with $host }}host: {{ include "quorumgate.evaluate" (list $ .) | quote }}
      {{ end }}http:
        paths:
          {{- with $ingress.extraPaths }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
          - path: {{ $ingress.path | default "/" | quote }}
            {{- /* Only this type allows wildcards and regular expressions. It is the default of the Pushgateway's chart. */}}
            pathType: {{ ternary "ImplementationSpecific" ($ingress.pathType | default "Prefix") (regexMatch `[*(]` (toString $ingress.path)) }}
            backend:
              service:
                name: {{ $name }}
                port: {name: {{ $.Values.service.portName }}}
    {{- end }}
  {{- with $ingress.tls }}
  tls:
    {{- include "quorumgate.evaluate" (list $ .) | nindent 4 }}
  {{- end }}
{{- end }}
{{- range .Values.extraManifests }}
---
{{ include "quorumgate.evaluate" (list $ .) }}
{{- end }}

{{- define "quorumgate.users" }}
{{- with (.Values.webConfiguration).basicAuthUsers }}
basic_auth_users:
  {{- range $user, $passwords := . }}
  {{- /* htpasswd has a random salt, so tools such as Argo CD would see a change each time. */}}
  {{- $salt := printf "%s/%s/%s" (include "quorumgate.namespace" $) (include "quorumgate.name" $) $user | sha256sum | trunc 32 }}
  {{- $hashes := list }}
  {{- range $password := ternary $passwords (list $passwords) (kindIs "slice" $passwords) }}
  {{- $hashes = append $hashes (printf "$sha256$%s$%s" $salt (print $salt $password | sha256sum)) }}
  {{- end }}
  {{ $user | quote }}: {{ ternary $hashes (first $hashes) (gt (len $hashes) 1) | toJson }}
  {{- end }}
{{- end }}
{{- end }}
