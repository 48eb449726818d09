# The alerts of alerts.yml that take a day. With the interval of alerts.test.yml, promtool would need many seconds for them.
rule_files: [alerts.yml]
evaluation_interval: 10m
tests:
  - name: an old group alone raises no alert; backups stop or are missing
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x2000'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x2000'}
      - {series: 'push_time_seconds{job="etl", instance=""}', values: '1200x2000'}
      - {series: 'push_time_seconds{job="new", instance=""}', values: '0x2000'}
      - {series: 'push_failure_time_seconds{job="new", instance=""}', values: '0x2000'}
      - {series: 'push_time_seconds{job="db", instance=""}', values: '0+60x2000'}
      # The node that sent the last backup is replaced soon afterwards.
      - {series: 'quorumgate_backup_timestamp_seconds{job="quorumgate-nodes", instance="n1"}', values: '0x2000'}
      - {series: 'quorumgate_backup_timestamp_seconds{job="quorumgate-nodes", instance="n2"}', values: '300x10 0x1989'}
      - {series: 'quorumgate_backup_timestamp_seconds{job="quorumgate-north", instance="n1"}', values: '0x1574 94500x425'}
      # Weekly backups are not old after a day.
      - {series: 'quorumgate_backup_timestamp_seconds{job="quorumgate-weekly", instance="n1"}', values: '300x2000'}
      - {series: 'quorumgate_backup_interval_seconds{job="quorumgate-weekly", instance="n1"}', values: '604800x2000'}
      - {series: 'quorumgate_backup_interval_seconds{job="quorumgate-nodes", instance="n2"}', values: '3600x2000'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname!="QuorumgateNoBackup"}', eval_time: 30m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 1480m
        exp_samples: []
      - expr: ALERTS{alertname=~".*Backup.*"}
        eval_time: 1570m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateBackupOld", alertstate="firing", severity="warning", job="quorumgate-nodes"}', value: 1}
          - {labels: 'ALERTS{alertname="QuorumgateNoBackup", alertstate="firing", severity="info", job="quorumgate-north"}', value: 1}
      - {expr: 'ALERTS{alertname="QuorumgateNoBackup"}', eval_time: 1580m, exp_samples: []}
