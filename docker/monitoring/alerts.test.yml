# When the alerts of alerts.yml come, and when not: promtool test rules alerts.test.yml
#
# Each case begins well, and nothing may be pending or firing then; what it names, and nothing else, fires at its end.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster, with a rolling restart, by which three nodes led in turn, and a member that was replaced
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x240'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x240'}
      - {series: 'quorumgate_raft_voters{job="quorumgate-nodes", instance="n1"}', values: '3x240'}
      - {series: 'quorumgate_raft_applied_index{job="quorumgate-nodes", instance="n1"}', values: '0+300x240'}
      - {series: 'quorumgate_raft_term{job="quorumgate-nodes", instance="n1"}', values: '1 2x100 3x20 4x20 5x96'}
      - {series: 'quorumgate_raft_log_sync_p99_seconds{job="quorumgate-nodes", instance="n1"}', values: '0.004x240'}
      - {series: 'quorumgate_storage_free_bytes{job="quorumgate-nodes", instance="n1"}', values: '5e10x240'}
      - {series: 'quorumgate_storage_reserve_bytes{job="quorumgate-nodes", instance="n1"}', values: '268435456x240'}
      - {series: 'process_start_time_seconds{job="quorumgate-nodes", instance="n1"}', values: '100x240'}
      - {series: 'quorumgate_raft_snapshot_index{job="quorumgate-nodes", instance="n1"}', values: '-1x70 20000x70 40000x100'}
      - {series: 'quorumgate_certificate_expiry_timestamp_seconds{job="quorumgate-nodes", instance="n1", use="nodes"}', values: '31536000x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="unavailable"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="unknown"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="no_space"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="malformed"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="inconsistent"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="limit"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="timeout"}', values: '0x240'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n1", result="current"}', values: '0+4x240'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n1", result="refused"}', values: '0x240'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n1", result="stale"}', values: '0x240'}
      - {series: 'up{job="quorumgate-nodes", instance="host1:9091"}', values: '1x240'}
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n2"}', values: '1x240'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n2"}', values: '1x240'}
      - {series: 'quorumgate_raft_voters{job="quorumgate-nodes", instance="n2"}', values: '3x240'}
      - {series: 'quorumgate_raft_applied_index{job="quorumgate-nodes", instance="n2"}', values: '0+300x240'}
      - {series: 'quorumgate_raft_term{job="quorumgate-nodes", instance="n2"}', values: '1 2x100 3x20 _x2 4x18 5x96'}
      - {series: 'quorumgate_raft_log_sync_p99_seconds{job="quorumgate-nodes", instance="n2"}', values: '0.004x240'}
      - {series: 'quorumgate_storage_free_bytes{job="quorumgate-nodes", instance="n2"}', values: '5e10x240'}
      - {series: 'quorumgate_storage_reserve_bytes{job="quorumgate-nodes", instance="n2"}', values: '268435456x240'}
      - {series: 'process_start_time_seconds{job="quorumgate-nodes", instance="n2"}', values: '200x240'}
      - {series: 'quorumgate_raft_snapshot_index{job="quorumgate-nodes", instance="n2"}', values: '-1x70 20000x70 40000x100'}
      - {series: 'quorumgate_certificate_expiry_timestamp_seconds{job="quorumgate-nodes", instance="n2", use="nodes"}', values: '31536000x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n2", reason="unavailable"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n2", reason="unknown"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n2", reason="no_space"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n2", reason="malformed"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n2", reason="inconsistent"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n2", reason="limit"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n2", reason="timeout"}', values: '0x240'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n2", result="current"}', values: '0+4x240'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n2", result="refused"}', values: '0x240'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n2", result="stale"}', values: '0x240'}
      - {series: 'up{job="quorumgate-nodes", instance="host2:9091"}', values: '1x240'}
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n3"}', values: '1x240'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n3"}', values: '1x240'}
      - {series: 'quorumgate_raft_voters{job="quorumgate-nodes", instance="n3"}', values: '3x240'}
      - {series: 'quorumgate_raft_applied_index{job="quorumgate-nodes", instance="n3"}', values: '0+300x240'}
      - {series: 'quorumgate_raft_term{job="quorumgate-nodes", instance="n3"}', values: '1 2x100 3x20 4x18 _x2 0 5x95'}
      - {series: 'quorumgate_raft_log_sync_p99_seconds{job="quorumgate-nodes", instance="n3"}', values: '0.004x240'}
      - {series: 'quorumgate_storage_free_bytes{job="quorumgate-nodes", instance="n3"}', values: '5e10x240'}
      - {series: 'quorumgate_storage_reserve_bytes{job="quorumgate-nodes", instance="n3"}', values: '268435456x240'}
      - {series: 'process_start_time_seconds{job="quorumgate-nodes", instance="n3"}', values: '300x240'}
      - {series: 'quorumgate_raft_snapshot_index{job="quorumgate-nodes", instance="n3"}', values: '-1x70 20000x70 40000x100'}
      - {series: 'quorumgate_certificate_expiry_timestamp_seconds{job="quorumgate-nodes", instance="n3", use="nodes"}', values: '31536000x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n3", reason="unavailable"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n3", reason="unknown"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n3", reason="no_space"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n3", reason="malformed"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n3", reason="inconsistent"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n3", reason="limit"}', values: '0x240'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n3", reason="timeout"}', values: '0x240'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n3", result="current"}', values: '0+4x240'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n3", result="refused"}', values: '0x240'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n3", result="stale"}', values: '0x240'}
      - {series: 'up{job="quorumgate-nodes", instance="host3:9091"}', values: '1x240'}
      - {series: 'quorumgate_raft_tolerance{job="quorumgate-nodes", instance="n1"}', values: '1x240'}
      - {series: 'quorumgate_raft_follower_silence_seconds{job="quorumgate-nodes", instance="n1", member="n2"}', values: '0.05 0.3 0.1 0.02x237'}
      - {series: 'quorumgate_raft_follower_lag_entries{job="quorumgate-nodes", instance="n1", member="n2"}', values: '0 12 900 3x237'}
      - {series: 'quorumgate_raft_follower_silence_seconds{job="quorumgate-nodes", instance="n1", member="n3"}', values: '0.05 0.3 0.1 0.02x237'}
      - {series: 'quorumgate_raft_follower_lag_entries{job="quorumgate-nodes", instance="n1", member="n3"}', values: '0 12 900 3x237'}
      - {series: 'up{job="pushed", instance="balancer:9091"}', values: '1x240'}
      - {series: 'push_time_seconds{job="etl", instance=""}', values: '0+60x240'}
      - {series: 'push_failure_time_seconds{job="etl", instance=""}', values: '0 30x239'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 1m, exp_samples: []}
      - {expr: ALERTS, eval_time: 60m, exp_samples: []}
      - {expr: ALERTS, eval_time: 143m, exp_samples: []}
      - {expr: ALERTS, eval_time: 239m, exp_samples: []}
  - name: no node knows a leader
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x30 0x70'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n2"}', values: '1x30 0x70'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n3"}', values: '1x30 0x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 31m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateNoLeader", alertstate="firing", severity="critical", job="quorumgate-nodes"}', value: 1}
  - name: the nodes begin to ask for a password, which the scrape job lacks
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x30 stale'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x30 stale'}
      - {series: 'up{job="quorumgate-nodes", instance="host1:9091"}', values: '1x30 0x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateCannotBeScraped", alertstate="firing", severity="critical", job="quorumgate-nodes"}', value: 1}
          - {labels: 'ALERTS{alertname="QuorumgateTargetDown", alertstate="firing", severity="warning", job="quorumgate-nodes", instance="host1:9091"}', value: 1}
  - name: the scrape job is removed
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x30 stale'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x30 stale'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateCannotBeScraped", alertstate="firing", severity="critical"}', value: 1}
  - name: the scrape job gets only pushed metrics, because its user may scrape only some groups
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x30 stale'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x30 stale'}
      - {series: 'up{job="quorumgate-nodes", instance="host1:9091"}', values: '1x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateCannotBeScraped", alertstate="firing", severity="critical"}', value: 1}
  - name: of two clusters one does not answer, and of a third all nodes wait for each other at their first start
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_build_info{job="quorumgate-north", instance="n1"}', values: '1x30 stale'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-north", instance="n1"}', values: '1x30 stale'}
      - {series: 'quorumgate_build_info{job="quorumgate-south", instance="n1"}', values: '_x31 1x69'}
      - {series: 'up{job="quorumgate-nodes", instance="host1:9091"}', values: '1x100'}
      - {series: 'up{job="quorumgate-north", instance="north1:9091"}', values: '1x30 0x70'}
      - {series: 'up{job="quorumgate-south", instance="south1:9091"}', values: '_x31 1x69'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 31m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateCannotBeScraped", alertstate="firing", severity="critical", job="quorumgate-north"}', value: 1}
          - {labels: 'ALERTS{alertname="QuorumgateNoLeader", alertstate="firing", severity="critical", job="quorumgate-south"}', value: 1}
          - {labels: 'ALERTS{alertname="QuorumgateTargetDown", alertstate="firing", severity="warning", job="quorumgate-north", instance="north1:9091"}', value: 1}
  - name: a member is silent
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_follower_silence_seconds{job="quorumgate-nodes", instance="n1", member="n2"}', values: '0.1x100'}
      - {series: 'quorumgate_raft_follower_silence_seconds{job="quorumgate-nodes", instance="n1", member="n3"}', values: '0.1x30 40+60x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 31m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateMemberDown", alertstate="firing", severity="warning", job="quorumgate-nodes", member="n3"}', value: 1}
  - name: one of three is lost
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_tolerance{job="quorumgate-nodes", instance="n1"}', values: '1x30 0x70'}
      - {series: 'quorumgate_raft_voters{job="quorumgate-nodes", instance="n1"}', values: '3x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 31m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateQuorumAtRisk", alertstate="firing", severity="critical", job="quorumgate-nodes"}', value: 1}
  - name: two of five are lost, which still leaves one to lose no more
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_tolerance{job="quorumgate-nodes", instance="n1"}', values: '1x30 0x70'}
      - {series: 'quorumgate_raft_voters{job="quorumgate-nodes", instance="n1"}', values: '5x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 31m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateQuorumAtRisk", alertstate="firing", severity="critical", job="quorumgate-nodes"}', value: 1}
  - name: two members were added without a vote
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_tolerance{job="quorumgate-nodes", instance="n1"}', values: '0x100'}
      - {series: 'quorumgate_raft_voters{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_non_voters{job="quorumgate-nodes", instance="n1"}', values: '1x30 2x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateQuorumAtRisk", alertstate="firing", severity="critical", job="quorumgate-nodes"}', value: 1}
  - name: a node alone has none to lose, and that is no alarm
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_tolerance{job="quorumgate-nodes", instance="n1"}', values: '0x100'}
      - {series: 'quorumgate_raft_voters{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 80m, exp_samples: []}
  - name: a node cannot be scraped
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'up{job="pushed", instance="balancer:9091"}', values: '1x100'}
      - {series: 'up{job="quorumgate-nodes", instance="host1:9091"}', values: '1x100'}
      - {series: 'up{job="quorumgate-nodes", instance="host3:9091"}', values: '1x30 0x70'}
      - {series: 'up{job="other", instance="host3:9100"}', values: '0x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 31m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateTargetDown", alertstate="firing", severity="warning", job="quorumgate-nodes", instance="host3:9091"}', value: 1}
  - name: a node is cut off
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n2"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n3"}', values: '1x30 0x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 31m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateNodeCutOff", alertstate="firing", severity="warning", job="quorumgate-nodes", instance="n3"}', value: 1}
  - name: a member is stuck, although it lacks only one entry; another one has just caught up after a restart
    interval: 15s
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x40'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x40'}
      - {series: 'quorumgate_raft_member_replicating{job="quorumgate-nodes", instance="n1", member="n2"}', values: '1 0 0 0 0 1x35'}
      - {series: 'quorumgate_raft_follower_silence_seconds{job="quorumgate-nodes", instance="n1", member="n2"}', values: '0 11 26 41 0 0x35'}
      - {series: 'quorumgate_raft_member_replicating{job="quorumgate-nodes", instance="n1", member="n3"}', values: '1x19 0x20'}
      - {series: 'quorumgate_raft_follower_silence_seconds{job="quorumgate-nodes", instance="n1", member="n3"}', values: '0x40'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1m, exp_samples: []}
      - {expr: ALERTS, eval_time: 4m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateMemberLagging", alertstate="firing", severity="warning", job="quorumgate-nodes", member="n3"}', value: 1}
  - name: a link seems broken while a member stops, and another stays broken
    interval: 15s
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x40'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x40'}
      - {series: 'quorumgate_raft_link_broken{job="quorumgate-nodes", instance="n1", member="n1", peer="n2"}', values: '_ 1 stale'}
      - {series: 'quorumgate_raft_link_broken{job="quorumgate-nodes", instance="n1", member="n2", peer="n3"}', values: '_x19 1x20'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 2m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 7m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateLinkBroken", alertstate="firing", severity="warning", job="quorumgate-nodes", member="n2", peer="n3"}', value: 1}
  - name: elections follow one another; the two at the start are no news
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_term{job="quorumgate-nodes", instance="n1"}', values: '1 2 2x28 2+1x70'}
      - {series: 'quorumgate_raft_term{job="quorumgate-nodes", instance="n2"}', values: '1 2 2x28 2+1x70'}
      - {series: 'quorumgate_raft_term{job="quorumgate-nodes", instance="n3"}', values: '1 2 2x28 2+1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateLeaderChanges", alertstate="firing", severity="warning", job="quorumgate-nodes"}', value: 1}
  - name: a node starts again and again, and does not run just now; another one was restarted once
    interval: 1m
    input_series:
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n2"}', values: '1x68 _x32'}
      - {series: 'process_start_time_seconds{job="quorumgate-nodes", instance="n1"}', values: '1000x30 2000x70'}
      - {series: 'process_start_time_seconds{job="quorumgate-nodes", instance="n2"}', values: '1000x30 2000+300x37 _x32'}
      - {series: 'process_start_time_seconds{job="other", instance="host3:9100"}', values: '1+60x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateRestarts", alertstate="firing", severity="warning", job="quorumgate-nodes", instance="n2"}', value: 1}
  - name: a disk is slow; another one was when its node started, and there has been no push since
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_log_sync_p99_seconds{job="quorumgate-nodes", instance="n1"}', values: '0.02x100'}
      - {series: 'quorumgate_raft_log_syncs_total{job="quorumgate-nodes", instance="n1"}', values: '0+60x100'}
      - {series: 'quorumgate_raft_log_sync_p99_seconds{job="quorumgate-nodes", instance="n2"}', values: '0.02x30 0.3x70'}
      - {series: 'quorumgate_raft_log_syncs_total{job="quorumgate-nodes", instance="n2"}', values: '0+60x100'}
      - {series: 'quorumgate_raft_log_sync_p99_seconds{job="quorumgate-nodes", instance="n3"}', values: '0.3x100'}
      - {series: 'quorumgate_raft_log_syncs_total{job="quorumgate-nodes", instance="n3"}', values: '7x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 38m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateSlowDisk", alertstate="firing", severity="warning", job="quorumgate-nodes", instance="n2"}', value: 1}
  - name: one node takes no snapshots, another one has never needed any
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_applied_index{job="quorumgate-nodes", instance="n1"}', values: '0+500x100'}
      - {series: 'quorumgate_raft_snapshot_index{job="quorumgate-nodes", instance="n1"}', values: '-1x100'}
      - {series: 'quorumgate_raft_applied_index{job="quorumgate-nodes", instance="n2"}', values: '1000x30 1000+20000x70'}
      - {series: 'quorumgate_raft_snapshot_index{job="quorumgate-nodes", instance="n2"}', values: '900x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 45m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateSnapshotOld", alertstate="firing", severity="warning", job="quorumgate-nodes", instance="n2"}', value: 1}
  - name: a disk gets full
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_storage_free_bytes{job="quorumgate-nodes", instance="n1"}', values: '9e9x100'}
      - {series: 'quorumgate_storage_reserve_bytes{job="quorumgate-nodes", instance="n1"}', values: '268435456x100'}
      - {series: 'quorumgate_storage_free_bytes{job="quorumgate-nodes", instance="n2"}', values: '9e9x30 5e8x70'}
      - {series: 'quorumgate_storage_reserve_bytes{job="quorumgate-nodes", instance="n2"}', values: '268435456x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 34m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateDiskLow", alertstate="firing", severity="warning", job="quorumgate-nodes", instance="n2"}', value: 1}
  - name: a node has raised the alarm no_space
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="no_space", member="n3"}', values: '_x30 1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateNoSpace", alertstate="firing", severity="critical", job="quorumgate-nodes", member="n3"}', value: 1}
  - name: a node has raised the alarm no_memory
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="no_memory", member="n3"}', values: '_x30 1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateNoMemory", alertstate="firing", severity="critical", job="quorumgate-nodes", member="n3"}', value: 1}
  - name: a node has raised the alarm senders_full
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="senders_full", member="n3"}', values: '_x30 1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateSendersFull", alertstate="firing", severity="critical", job="quorumgate-nodes"}', value: 1}
  - name: idempotency keys last less than ten minutes
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_idempotency_window_seconds{job="quorumgate-nodes", instance="n1"}', values: '86400x14 600x14 23+60x9 623x60'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 35m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateRetryWindowShort", alertstate="firing", severity="warning", job="quorumgate-nodes"}', value: 1}
      - {expr: ALERTS, eval_time: 45m, exp_samples: []}
  - name: a node has raised the alarm diverged
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="diverged", member="n3"}', values: '_x30 1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateDiverged", alertstate="firing", severity="critical", job="quorumgate-nodes", member="n3"}', value: 1}
  - name: a node has raised the alarm corrupt
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="corrupt", member="n3"}', values: '_x30 1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateCorrupt", alertstate="firing", severity="critical", job="quorumgate-nodes", member="n3"}', value: 1}
  - name: a node has raised the alarm bad_config
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="bad_config", member="n1"}', values: '_x30 1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateBadConfig", alertstate="firing", severity="warning", job="quorumgate-nodes", member="n1"}', value: 1}
  - name: a node has raised the alarm two_leaders
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="two_leaders", member="n1"}', values: '_x30 1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateTwoLeaders", alertstate="firing", severity="critical", job="quorumgate-nodes", member="n1"}', value: 1}
  - name: a node has raised the alarm impaired
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="impaired", member="n1"}', values: '_x30 1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateMemberImpaired", alertstate="firing", severity="warning", job="quorumgate-nodes", member="n1"}', value: 1}
  - name: one disk hangs half of the time, and another one only once
    interval: 30s
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="impaired", member="n1"}', values: 'stale 1 stale 1 stale 1 stale 1 stale'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n2", kind="impaired", member="n2"}', values: '_x4 1 stale'}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 4m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateMemberImpaired", alertstate="firing", severity="warning", job="quorumgate-nodes", member="n1"}', value: 1}
      - {expr: ALERTS, eval_time: 9m, exp_samples: []}
  - name: a node has raised the alarm clock_skew
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_alarm{job="quorumgate-nodes", instance="n1", kind="clock_skew", member="n3"}', values: '_x30 1x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateClockSkew", alertstate="firing", severity="warning", job="quorumgate-nodes", member="n3"}', value: 1}
  - name: a certificate ends within 14 days, from half an hour on
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_certificate_expiry_timestamp_seconds{job="quorumgate-nodes", instance="n1", use="nodes"}', values: '1211400x100'}
      - {series: 'quorumgate_certificate_expiry_timestamp_seconds{job="quorumgate-nodes", instance="n1", use="clients"}', values: '31536000x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateCertificateEnds", alertstate="firing", severity="warning", job="quorumgate-nodes", instance="n1", use="nodes"}', value: 1}
  - name: pushes cannot be stored
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="unavailable"}', values: '0x30 0+3x70'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n2", reason="unavailable"}', values: '0x30 0+3x70'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="malformed"}', values: '0x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgatePushesFail", alertstate="firing", severity="critical", job="quorumgate-nodes", reason="unavailable"}', value: 1}
  - name: pushes are wrong
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="inconsistent"}', values: '0x30 0+1x70'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="no_space"}', values: '0x100'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 34m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgatePushesRefused", alertstate="firing", severity="info", job="quorumgate-nodes", reason="inconsistent"}', value: 1}
  - name: one push has an old password
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n1", reason="unauthorized"}', values: '0x30 1x70'}
      # A node that restarts after earlier rejections.
      - {series: 'quorumgate_pushes_refused_total{job="quorumgate-nodes", instance="n2", reason="unauthorized"}', values: '7x10 0x90'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS
        eval_time: 32m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateSenderLockedOut", alertstate="firing", severity="warning", job="quorumgate-nodes"}', value: 1}
      - {expr: ALERTS, eval_time: 95m, exp_samples: []}
  - name: scrapes are refused
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n1", result="current"}', values: '0+4x100'}
      - {series: 'quorumgate_scrapes_total{job="quorumgate-nodes", instance="n1", result="refused"}', values: '0x30 0+4x70'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateScrapesFail", alertstate="firing", severity="warning", job="quorumgate-nodes", result="refused"}', value: 1}
  - name: a job is overdue until it pushes, and another one only seems so to a follower
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x30'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x30'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n1"}', values: '1x30'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n2"}', values: '0x30'}
      - {series: 'quorumgate_job_problem_time_seconds{cause="overdue", job="quorumgate-nodes", instance="n1", pushed_job="etl"}', values: '0x15 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{cause="overdue", job="quorumgate-nodes", instance="n2", pushed_job="db"}', values: '0x30'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 5m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateJobOverdue", alertstate="firing", severity="warning", job="quorumgate-nodes", pushed_job="etl"}', value: 1}
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}
  - name: one alert for each job outlasts a new cause and a change of the leader, and a follower alone raises none
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x30'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x30'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n1"}', values: '1x12 0x17'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n2"}', values: '0x14 1x15'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n3"}', values: '0x30'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="etl", cause="exit_code"}', values: '_x3 1x5 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="etl", cause="unfinished"}', values: '_x9 1x11 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{cause="overdue", job="quorumgate-nodes", instance="n1", pushed_job="mail"}', values: '_x3 -180x17 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n2", pushed_job="etl", cause="exit_code"}', values: '_x3 1x5 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n2", pushed_job="etl", cause="unfinished"}', values: '_x9 1x11 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{cause="overdue", job="quorumgate-nodes", instance="n2", pushed_job="mail"}', values: '_x3 -180x17 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n3", pushed_job="db", cause="refused"}', values: '1x30'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 2m, exp_samples: []}
      # Both have fired at each of the 17 evaluations from minute 4 to 20.
      - expr: sum by (alertname, pushed_job) (count_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuorumgateJobFailing", pushed_job="etl"}', value: 17}
          - {labels: '{alertname="QuorumgateJobOverdue", pushed_job="mail"}', value: 17}
      - expr: ALERTS
        eval_time: 14m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateJobFailing", alertstate="firing", severity="warning", job="quorumgate-nodes", pushed_job="etl"}', value: 1}
          - {labels: 'ALERTS{alertname="QuorumgateJobOverdue", alertstate="firing", severity="warning", job="quorumgate-nodes", pushed_job="mail"}', value: 1}
      - {expr: ALERTS, eval_time: 25m, exp_samples: []}
  - name: job alerts outlast an outage, a start without Raft and a loss of quorum, and then report recoveries
    interval: 1m
    input_series:
      - {series: 'up{job="quorumgate-nodes", instance="host1:9091"}', values: '1x9 0x9 1x30'}
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x9 stale _x9 1x30'}
      - {series: 'quorumgate_web_info{job="quorumgate-nodes", instance="n1", url="http://host1:9091"}', values: '1x9 stale _x9 1x30'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n1"}', values: '1x9 stale _x14 0x9 1x15'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x9 stale _x14 0x9 1x15'}
      - {series: 'quorumgate_raft_applied_index{job="quorumgate-nodes", instance="n1"}', values: '9x9 stale _x14 5x9 9x15'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="dump", cause="exit_code", pushed_instance="db-1", team="pay", problem_id="1"}', values: '1x9 stale _x25 1x14'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="mail", cause="overdue", schedule_origin="learned", severity="info"}', values: '-400x9 stale _x25 -400x14'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="fixed-before", cause="exit_code"}', values: '1x8 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="fixed-meanwhile", cause="overdue"}', values: '-400x9 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="fixed-long-ago", cause="exit_code"}', values: '_x25 1x9 stale'}
    promql_expr_test:
      # All fire from minute 1. The node leads again at minute 35, and has applied its log at minute 36.
      - expr: sum by (pushed_job) (count_over_time(ALERTS{alertname=~"QuorumgateJob.*", alertstate="firing"}[1h]))
        eval_time: 50m
        exp_samples:
          - {labels: '{pushed_job="dump"}', value: 50}
          - {labels: '{pushed_job="mail"}', value: 50}
          - {labels: '{pushed_job="fixed-before"}', value: 37}
          - {labels: '{pushed_job="fixed-meanwhile"}', value: 37}
      - expr: ALERTS{pushed_job=~"dump|mail"}
        eval_time: 18m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateJobFailing", alertstate="firing", severity="warning", job="quorumgate-nodes", pushed_job="dump", instance="db-1", team="pay", problem_id="1"}', value: 1}
          - {labels: 'ALERTS{alertname="QuorumgateJobOverdue", alertstate="firing", severity="info", job="quorumgate-nodes", pushed_job="mail", schedule_origin="learned"}', value: 1}
  - name: while only the followers can be scraped, the most advanced one raises and resolves job alerts
    interval: 1m
    input_series:
      - {series: 'up{job="quorumgate-nodes", instance="host1:9091"}', values: '1x4 0x15'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n1"}', values: '1x4 stale'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n2"}', values: '0x20'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n2"}', values: '1x20'}
      - {series: 'quorumgate_raft_applied_index{job="quorumgate-nodes", instance="n2"}', values: '9+1x20'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n3"}', values: '0x20'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n3"}', values: '1x20'}
      - {series: 'quorumgate_raft_applied_index{job="quorumgate-nodes", instance="n3"}', values: '5x20'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="fixed", cause="exit_code"}', values: '1x4 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n2", pushed_job="fixed", cause="exit_code"}', values: '1x9 stale'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n3", pushed_job="fixed", cause="exit_code"}', values: '1x20'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n2", pushed_job="dump", cause="schedule"}', values: '_x10 1x10'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n2", pushed_job="mail", cause="overdue"}', values: '_x10 0x10'}
    promql_expr_test:
      # One fires from minute 1 to 12, and the others from minute 11.
      - expr: sum by (pushed_job) (count_over_time(ALERTS{alertname=~"QuorumgateJob.*", alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples:
          - {labels: '{pushed_job="fixed"}', value: 12}
          - {labels: '{pushed_job="dump"}', value: 10}
          - {labels: '{pushed_job="mail"}', value: 10}
  - name: a team's Prometheus, which has no node metrics, keeps its alert through an outage, whatever other clusters do
    interval: 1m
    input_series:
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n1"}', values: '1x30'}
      - {series: 'quorumgate_web_info{job="team", instance="n1", url="http://gateway"}', values: '1x4 stale _x14 1x10'}
      - {series: 'quorumgate_job_problem_time_seconds{job="team", instance="gateway", pushed_job="dump", cause="exit_code", problem_id="1"}', values: '1x4 stale'}
    promql_expr_test:
      # It fires from minute 1 until 3 minutes after the return at minute 20.
      - expr: sum by (pushed_job) (count_over_time(ALERTS{alertname=~"QuorumgateJob.*", alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples:
          - {labels: '{pushed_job="dump"}', value: 22}
    alert_rule_test:
      - alertname: QuorumgateJobFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: team, pushed_job: dump, problem_id: '1'}
            exp_annotations:
              summary: The job dump is failing.
              description: No details, because Prometheus could not scrape Quorumgate.
              job_url: http://gateway/job?name=dump
              runbook_url: http://gateway/docs?page=docs/runbooks/QuorumgateJobFailing.md
  - name: the alert of a failing job names its cause, whatever the name of the job is
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x5'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x5'}
      - {series: 'quorumgate_raft_is_leader{job="quorumgate-nodes", instance="n1"}', values: '1x5'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pod="p", pushed_job="a&b", pushed_instance="db-1", team="pay", severity="critical", problem_id="1", cause="exit_code", reason="exit code 3"}', values: '_ 1x4'}
    alert_rule_test:
      - alertname: QuorumgateJobFailing
        eval_time: 4m
        exp_alerts:
          - exp_labels: {severity: critical, job: quorumgate-nodes, pushed_job: 'a&b', instance: db-1, team: pay, problem_id: '1'}
            exp_annotations:
              summary: The job a&b is failing on db-1.
              description: exit code 3
              job_url: http://localhost:9091/job?name=a%26b
              runbook_url: http://localhost:9091/docs?page=docs/runbooks/QuorumgateJobFailing.md
  - name: the alert of a learned interval says so, and keeps the severity of its series
    interval: 1m
    input_series:
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="flink", pushed_instance="w1", schedule_origin="learned", severity="info", problem_id="1", cause="overdue", reason="a run was due"}', values: '0x9'}
      - {series: 'quorumgate_job_problem_time_seconds{job="quorumgate-nodes", instance="n1", pushed_job="a/b c", problem_id="2", cause="overdue", reason="a run was due"}', values: '0x9'}
    alert_rule_test:
      - alertname: QuorumgateJobOverdue
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: info, schedule_origin: learned, job: quorumgate-nodes, pushed_job: flink, instance: w1, problem_id: '1'}
            exp_annotations:
              summary: The job flink is overdue on w1, based on its learned interval.
              description: a run was due
              job_url: http://localhost:9091/job?name=flink
              runbook_url: http://localhost:9091/docs?page=docs/runbooks/QuorumgateJobOverdue.md
          - exp_labels: {severity: warning, job: quorumgate-nodes, pushed_job: a/b c, problem_id: '2'}
            exp_annotations:
              summary: The job a/b c is overdue.
              description: a run was due
              job_url: http://localhost:9091/job?name=a%2Fb+c
              runbook_url: http://localhost:9091/docs?page=docs/runbooks/QuorumgateJobOverdue.md
  - name: the limit of a rule is reached, and another rule admits no groups on purpose
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_web_info{job="quorumgate-nodes", instance="n1", url="https://host1/gateway"}', values: '1x100'}
      - {series: 'quorumgate_limit_max{job="quorumgate-nodes", instance="n1", rule="1", match="{}", limit="max_groups"}', values: '10x100'}
      - {series: 'quorumgate_limit_used{job="quorumgate-nodes", instance="n1", rule="1", match="{}", limit="max_groups"}', values: '9x30 10x70'}
      - {series: 'quorumgate_limit_max{job="quorumgate-nodes", instance="n1", rule="2", match="{}", limit="max_groups"}', values: '0x100'}
      - {series: 'quorumgate_limit_used{job="quorumgate-nodes", instance="n1", rule="2", match="{}", limit="max_groups"}', values: '0x100'}
      - {series: 'quorumgate_limit_refusals_total{job="quorumgate-nodes", instance="n1"}', values: '0x30 1+1x69'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 80m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateLimitReached", alertstate="firing", severity="warning", job="quorumgate-nodes", rule="1", match="{}", limit="max_groups"}', value: 1}
    alert_rule_test:
      - alertname: QuorumgateLimitReached
        eval_time: 80m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumgate-nodes, rule: "1", match: "{}", limit: max_groups}
            exp_annotations:
              summary: Quorumgate has reached the limit max_groups of rule 1 {}.
              description: Pushes that add groups or series are rejected, and their metrics are missing from Prometheus. Other pushes succeed.
              runbook_url: https://host1/gateway/docs?page=docs/runbooks/QuorumgateLimitReached.md
  - name: a push does not fit below the limit of a flag
    interval: 1m
    input_series:
      - {series: 'quorumgate_build_info{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_raft_has_leader{job="quorumgate-nodes", instance="n1"}', values: '1x100'}
      - {series: 'quorumgate_limit_max{job="quorumgate-nodes", instance="n1", limit="--limit.series"}', values: '100x100'}
      - {series: 'quorumgate_limit_used{job="quorumgate-nodes", instance="n1", limit="--limit.series"}', values: '60x100'}
      - {series: 'quorumgate_limit_refusals_total{job="quorumgate-nodes", instance="n1"}', values: '0x30 1x69'}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 29m, exp_samples: []}
      - expr: ALERTS{alertstate="firing"}
        eval_time: 40m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateLimitReached", alertstate="firing", severity="warning", job="quorumgate-nodes"}', value: 1}
      - {expr: ALERTS, eval_time: 50m, exp_samples: []}
    alert_rule_test:
      - alertname: QuorumgateLimitReached
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: warning, job: quorumgate-nodes}
            exp_annotations:
              summary: Quorumgate has reached a limit.
              description: Pushes that add groups or series are rejected, and their metrics are missing from Prometheus. Other pushes succeed.
              runbook_url: http://localhost:9091/docs?page=docs/runbooks/QuorumgateLimitReached.md
  - name: runbooks are on a target, then on a node that answers, then on the one that has answered
    interval: 1m
    input_series:
      - {series: 'up{job="quorumgate-nodes", instance="host1:9091"}', values: '0x30'}
      - {series: 'quorumgate_web_info{job="quorumgate-nodes", instance="n1", url="https://host1:9091"}', values: '_x10 1x10 stale'}
    promql_expr_test:
      - expr: quorumgate_docs:info
        eval_time: 5m
        exp_samples: [{labels: 'quorumgate_docs:info{url="http://host1:9091"}', value: 0}]
      - expr: quorumgate_docs:info
        eval_time: 15m
        exp_samples: [{labels: 'quorumgate_docs:info{url="https://host1:9091"}', value: 1}]
      - expr: quorumgate_docs:info
        eval_time: 30m
        exp_samples: [{labels: 'quorumgate_docs:info{url="https://host1:9091"}', value: 1}]
  - name: runbooks are not on a node that is down
    interval: 1m
    input_series:
      - {series: 'quorumgate_web_info{job="quorumgate-nodes", instance="n1", url="http://host1:9091"}', values: '1x10 stale'}
      - {series: 'quorumgate_web_info{job="quorumgate-nodes", instance="n2", url="http://host2:9091"}', values: '1x20'}
    promql_expr_test:
      - expr: quorumgate_docs:info
        eval_time: 11m
        exp_samples: [{labels: 'quorumgate_docs:info{url="http://host2:9091"}', value: 1}]
  - name: scheduled backups fail on one node for long, and on another one briefly
    interval: 1m
    input_series:
      - {series: 'quorumgate_backup_failing{job="quorumgate-nodes", instance="n1"}', values: '1x15 0x5'}
      - {series: 'quorumgate_backup_failing{job="quorumgate-nodes", instance="n2"}', values: '0x9 1x3 0x7'}
    promql_expr_test:
      - expr: ALERTS{alertname="QuorumgateBackupFails", alertstate="firing"}
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="QuorumgateBackupFails", alertstate="firing", severity="warning", job="quorumgate-nodes", instance="n1"}', value: 1}
      - {expr: 'ALERTS{alertname="QuorumgateBackupFails"}', eval_time: 18m, exp_samples: []}
