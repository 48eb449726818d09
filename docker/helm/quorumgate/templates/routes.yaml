{{- range $key, $route := .Values.route }}
{{- if ($route).enabled }}
{{- $rules := include "quorumgate.evaluate" (list $ ($route.additionalRules | default list)) | fromYamlArray }}
{{- $rule := dict }}
{{- if $route.httpsRedirect }}
{{- $rule = dict "filters" (list (dict "type" "RequestRedirect" "requestRedirect" (dict "scheme" "https" "statusCode" 301))) }}
{{- else }}
{{- $rule = dict "backendRefs" (list (dict "name" (include "quorumgate.name" $) "port" (int $.Values.service.port))) }}
{{- range list "name" "matches" "filters" "timeouts" "sessionPersistence" }}
{{- if get $route . }}{{ $_ := set $rule . (get $route .) }}{{ end }}
{{- end }}
{{- end }}
---
apiVersion: {{ $route.apiVersion | default "gateway.networking.k8s.io/v1" }}
kind: {{ $route.kind | default "HTTPRoute" }}
metadata:
  {{- include "quorumgate.metadata" (list $ (ternary "" (print "-" (kebabcase $key)) (eq $key "main"))) | nindent 2 }}
  labels:
    {{- include "quorumgate.objectLabels" (list $ $route.labels) | nindent 4 }}
  {{- with $route.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- range $field := list "parentRefs" "hostnames" }}
  {{- with get $route $field }}
  {{ $field }}:
    {{- include "quorumgate.evaluate" (list $ .) | nindent 4 }}
  {{- end }}
  {{- end }}
  rules:
    {{- toYaml (append $rules $rule) | nindent 4 }}
{{- end }}
{{- end }}
