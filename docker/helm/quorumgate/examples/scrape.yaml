# Monitors, alerts and the dashboard for kube-prometheus-stack. The label "release" must have the name of its release.
serviceMonitor:
  enabled: true
  interval: 15s
  additionalLabels:
    release: prometheus
prometheusRule:
  enabled: true
grafanaDashboard:
  enabled: true
