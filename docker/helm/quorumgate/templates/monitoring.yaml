{{- $name := include "quorumgate.name" . }}
{{- with $rule := .Values.prometheusRule }}
{{- if $rule.enabled }}
{{- $alerts := $.Files.Get "alerts.yml" }}
{{- if $.Values.serviceMonitor.enabled }}
{{- /* The nodes of another release must not hide that those of this one are missing. */}}
{{- $alerts = replace "absent(quorumgate_build_info) unless on ()" (printf "absent(quorumgate_build_info{job=%q}) unless on (job)" (include "quorumgate.job" $)) $alerts }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  namespace: {{ $rule.namespace | default $.Values.serviceMonitor.namespace | default (include "quorumgate.namespace" $) }}
  labels:
    {{- include "quorumgate.objectLabels" (list $ ($rule.additionalLabels | default $.Values.serviceMonitor.additionalLabels)) | nindent 4 }}
spec:
  {{- fromYaml $alerts | toYaml | nindent 2 }}
{{- end }}
{{- end }}
{{- with $dashboard := .Values.grafanaDashboard }}
{{- if $dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  namespace: {{ $dashboard.namespace | default (include "quorumgate.namespace" $) }}
  labels:
    {{- include "quorumgate.objectLabels" (list $ ($dashboard.labels | default (dict "grafana_dashboard" "1"))) | nindent 4 }}
  {{- with $dashboard.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  quorumgate.json: {{ $.Files.Get "dashboard.json" | fromJson | toRawJson | toRawJson }}
  quorumgate-jobs.json: {{ $.Files.Get "jobs-dashboard.json" | fromJson | toRawJson | toRawJson }}
{{- end }}
{{- end }}
