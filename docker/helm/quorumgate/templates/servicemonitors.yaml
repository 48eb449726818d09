{{- $monitor := .Values.serviceMonitor }}
{{- if $monitor.enabled }}
{{- $name := include "quorumgate.name" . }}
{{- $namespace := include "quorumgate.namespace" . }}
{{- /* The Pushgateway's chart gives podLabels to all objects, and Prometheus may select monitors by them. */}}
{{- $labels := merge dict ($monitor.additionalLabels | default dict) (include "quorumgate.labels" . | fromYaml) (.Values.podLabels | default dict) }}
{{- $path := $monitor.telemetryPath | default "/metrics" }}
{{- if eq $path "/metrics" }}
{{- $path = print (include "quorumgate.routePrefix" .) "/" (include "quorumgate.flag" (list . "web.telemetry-path") | default "/metrics" | trimPrefix "/") }}
{{- end }}
{{- $basicAuth := $monitor.basicAuth }}
{{- $users := (.Values.webConfiguration | default dict).basicAuthUsers }}
{{- if and $users (not $basicAuth) }}
{{- $user := $monitor.basicAuthUser | default (keys $users | sortAlpha | first) }}
{{- $secret := printf "%s-scrape" $name }}
{{- $basicAuth = dict "username" (dict "name" $secret "key" "user") "password" (dict "name" $secret "key" "password") }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ $monitor.namespace | default $namespace }}
  labels:
    {{- include "quorumgate.objectLabels" (list .) | nindent 4 }}
stringData:
  user: {{ $user | quote }}
  {{- $passwords := get $users $user }}
  password: {{ ternary $passwords (list $passwords) (kindIs "slice" $passwords) | first | quote }}
---
{{- end }}
# The pushed metrics, from any HAProxy. Prometheus discovers each HAProxy, but must scrape the service once. Targets that are
# equal after relabeling count as one.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}-pushed
  namespace: {{ $monitor.namespace | default $namespace }}
  labels:
    {{- include "quorumgate.objectLabels" (list . $labels) | nindent 4 }}
spec:
  namespaceSelector: {matchNames: [{{ $namespace }}]}
  selector:
    matchLabels:
      {{- include "quorumgate.labels" . | nindent 6 }}
      app.kubernetes.io/component: gateway
  endpoints:
    - port: {{ .Values.service.portName }}
      path: {{ $path }}
      honorLabels: {{ ne (toString $monitor.honorLabels) "false" }}
      params: {"collect[]": [pushed]}
      {{- with include "quorumgate.scrape" (list $ $basicAuth) | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      {{- $scheme := $monitor.scheme | default (ternary "https" "" (not (empty .Values.balancer.tls.secretName))) }}
      {{- with $scheme }}
      scheme: {{ . }}
      {{- end }}
      {{- with $monitor.tlsConfig }}
      tlsConfig:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      relabelings:
        - {targetLabel: __address__, replacement: "{{ $name }}.{{ $namespace }}.svc:{{ .Values.service.port }}"}
        - {targetLabel: instance, replacement: {{ $name }}}
        - {targetLabel: job, replacement: pushed}
        - {action: labeldrop, regex: pod|container|node|endpoint}
        {{- with $monitor.relabelings }}
        {{- include "quorumgate.evaluate" (list $ .) | nindent 8 }}
        {{- end }}
---
# The metrics of each node about itself.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}-nodes
  namespace: {{ $monitor.namespace | default $namespace }}
  labels:
    {{- include "quorumgate.objectLabels" (list . $labels) | nindent 4 }}
spec:
  namespaceSelector: {matchNames: [{{ $namespace }}]}
  selector:
    matchLabels:
      {{- include "quorumgate.labels" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: http
      path: {{ $path }}
      honorLabels: true
      params: {"collect[]": [node]}
      {{- with include "quorumgate.scrape" (list $ $basicAuth) | trim }}
      {{- . | nindent 6 }}
      {{- end }}
      {{- if include "quorumgate.tlsToPods" . }}
      scheme: https
      tlsConfig:
        serverName: {{ include "quorumgate.certificateName" . }}
        {{- if $monitor.nodesCa }}
        ca: {{ toJson $monitor.nodesCa }}
        {{- else if eq ($monitor.namespace | default $namespace) $namespace }}
        ca: {secret: {name: {{ include "quorumgate.certificateSecret" . }}, key: ca.crt}}
        {{- else }}
        # A monitor cannot use a Secret in another namespace. To verify the pods, copy their CA, and set serviceMonitor.nodesCa.
        insecureSkipVerify: true
        {{- end }}
      {{- else if not .Values.balancer.tls.secretName }}
      {{- /* If HAProxy has no certificate, these settings are for a service mesh, which also covers the nodes. */}}
      {{- with $monitor.scheme }}
      scheme: {{ . }}
      {{- end }}
      {{- with $monitor.tlsConfig }}
      tlsConfig:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      relabelings:
        - {targetLabel: job, replacement: {{ include "quorumgate.job" . | quote }}}
{{- end }}

{{- define "quorumgate.scrape" -}}
{{- $root := index . 0 -}}
{{- $monitor := $root.Values.serviceMonitor -}}
{{- with $monitor.interval }}
interval: {{ . }}
{{- end }}
{{- with $monitor.scrapeTimeout }}
scrapeTimeout: {{ . }}
{{- end }}
{{- /* Prometheus allows only one of them. */}}
{{- if index . 1 }}
basicAuth:
  {{- toYaml (index . 1) | nindent 2 }}
{{- else if $monitor.bearerTokenFile }}
bearerTokenFile: {{ $monitor.bearerTokenFile }}
{{- end }}
{{- with $monitor.metricRelabelings }}
metricRelabelings:
  {{- include "quorumgate.evaluate" (list $root .) | nindent 2 }}
{{- end }}
{{- end -}}
