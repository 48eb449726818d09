# Monitors, alerts and the dashboard for kube-prometheus-stack. The label "release" must have the name of its release.
#
# With that chart's inhibit rules, one critical job mutes all other teams' failures. Replace them in that chart's values:
#
#   alertmanager:
#     config:
#       inhibit_rules:
#         - {source_matchers: [severity=critical], target_matchers: ['severity=~warning|info'], equal: [namespace, alertname, problem_id]}
#         - {source_matchers: [severity=warning], target_matchers: [severity=info], equal: [namespace, alertname, problem_id]}
#         - {source_matchers: [alertname=InfoInhibitor], target_matchers: [severity=info], equal: [namespace]}
serviceMonitor:
  enabled: true
  interval: 15s
  additionalLabels:
    release: prometheus
prometheusRule:
  enabled: true
grafanaDashboard:
  enabled: true
