{{- $name := include "quorumgate.name" . }}
{{- if .Values.serviceAccount.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Values.serviceAccount.name | default $name }}
  {{- with .Values.namespaceOverride }}
  namespace: {{ . }}
  {{- end }}
  labels:
    {{- include "quorumgate.objectLabels" (list . .Values.serviceAccountLabels) | nindent 4 }}
automountServiceAccountToken: {{ .Values.automountServiceAccountToken | default false }}
{{- end }}
{{- with .Values.webConfiguration }}
{{- if and .basicAuthUsers (not (.existingSecret).name) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "quorumgate.metadata" (list $ "-users") | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list $) | nindent 4 }}
stringData:
  web-config.yaml: |
    basic_auth_users:
      {{- range $user, $password := .basicAuthUsers }}
      {{- /* htpasswd has a random salt, so tools such as Argo CD would see a change each time. */}}
      {{- $salt := printf "%s/%s/%s" (include "quorumgate.namespace" $) $name $user | sha256sum | trunc 32 }}
      {{ $user | quote }}: {{ printf "$sha256$%s$%s" $salt (print $salt $password | sha256sum) | quote }}
      {{- end }}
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
