# Alerts about a cluster of Quorumgate, for Prometheus. Use it as it is: rule_files: [alerts.yml]
#
# They need the two scrape jobs of docker/prometheus.yml: "pushed" for the pushed metrics, through the load balancer, and "quorumgate" for the
# metrics of each node. Rules group by job, so use one job for each cluster. To test the rules: promtool test rules *.test.yml
#
# All rules are in one group, so that Prometheus evaluates each recording rule before the alerts that use it.
groups:
  - name: quorumgate
    rules:
      # The address in each runbook_url, because every node serves the runbooks. It is a node that answers, or else one that has
      # answered, or else a target, or else the default address of a node. For a fixed address, use only the last label_replace.
      - record: quorumgate_docs:info
        expr: |
          topk(1, max by (url) (quorumgate_web_info))
          or on () topk(1, max by (url) (last_over_time(quorumgate_web_info[1d])))
          or on () topk(1, max by (url) (label_replace(up{job=~"quorumgate.*"}, "url", "http://$1", "instance", "(.*)")))
          or on () label_replace(vector(1), "url", "http://localhost:9091", "", "")

      # Availability
      - alert: QuorumgateNoLeader
        # Only by the answers of nodes. A node that waits for the others at its first start has no metrics of Raft.
        expr: max by (job) (quorumgate_raft_has_leader) == 0 or (max by (job) (quorumgate_build_info) unless max by (job) (quorumgate_raft_has_leader))
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: Quorumgate has no leader.
          description: Pushes and scrapes return 503. Batch jobs that do not retry lose their metrics.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateNoLeader.md'
      - alert: QuorumgateCannotBeScraped
        # The second line is for a scrape job that is missing, has another name, or gets only pushed metrics.
        expr: |
          max by (job) (up{job=~"quorumgate.*"}) == 0
          or (absent(quorumgate_build_info) unless on () max by (job) (up{job=~"quorumgate.*"}) == 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot scrape any Quorumgate node.
          description: The cluster state is unknown, and the other alerts cannot fire. The Prometheus "Targets" page shows the cause. 401 means a missing or wrong password, and 403 a missing "scrape" permission. If there is no response, all nodes may be down.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateCannotBeScraped.md'
      - alert: QuorumgateTwoLeaders
        # By the alarm, not by the number of leaders, because the nodes are not scraped at the same moment.
        expr: max by (job, member) (quorumgate_alarm{kind="two_leaders"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Quorumgate member {{ $labels.member }} is one of two active leaders.
          description: Both leaders may acknowledge pushes, and a scrape returns only one leader's data.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateTwoLeaders.md'
      - alert: QuorumgateMemberImpaired
        # For over a minute of the last five. With "for", a fault that comes and goes would never fire.
        expr: max by (job, member) (count_over_time(quorumgate_alarm{kind="impaired"}[5m:5s])) > 12
        labels: {severity: warning}
        annotations:
          summary: Quorumgate member {{ $labels.member }} is degraded.
          description: The other members take over if they form a healthy quorum. 'quorumgate doctor' shows the cause.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateMemberImpaired.md'
      - alert: QuorumgateMemberDown
        expr: max by (job, member) (quorumgate_raft_follower_silence_seconds) > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Quorumgate member {{ $labels.member }} is down.
          description: The leader has not heard from {{ $labels.member }} for {{ $value | humanizeDuration }}. Clients are unaffected while the cluster has quorum.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateMemberDown.md'
      - alert: QuorumgateQuorumAtRisk
        expr: max by (job) (quorumgate_raft_tolerance) <= 0 and max by (job) (quorumgate_raft_voters > 1 or quorumgate_raft_non_voters > 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Quorumgate cannot tolerate another failure.
          description: Members are down, lagging, degraded or non-voters, or cannot reach each other. The next failure can stop pushes and scrapes. 'quorumgate status' shows the cause.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateQuorumAtRisk.md'
      - alert: QuorumgateTargetDown
        expr: up{job=~"pushed|quorumgate.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.
          description: The scrape job {{ $labels.job }} is failing. If the target is the load balancer, all pushed metrics are missing from Prometheus. If it is a node, only that node's own metrics are missing.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateTargetDown.md'
      - alert: QuorumgateNodeCutOff
        expr: (min by (job, instance) (quorumgate_raft_has_leader) == 0) and on (job) (max by (job) (quorumgate_raft_has_leader) == 1)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has lost its connection to the leader.
          description: The node returns 503 for pushes and scrapes. Load balancers that check /-/ready use the other nodes.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateNodeCutOff.md'
      - alert: QuorumgateLinkBroken
        expr: max by (job, member, peer) (quorumgate_raft_link_broken) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Quorumgate member {{ $labels.member }} cannot reach {{ $labels.peer }}.
          description: Both members are running, but the cluster may be unable to elect a leader after a failure.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateLinkBroken.md'
      - alert: QuorumgateMemberLagging
        # A member that does not respond to the leader at all raises QuorumgateMemberDown instead.
        expr: |
          max by (job, member) (quorumgate_raft_member_replicating) == 0
          unless max by (job, member) (quorumgate_raft_follower_silence_seconds) > 10
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: Quorumgate member {{ $labels.member }} is not keeping up with the Raft log.
          description: Clients are unaffected, but this member cannot take over if another member fails.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateMemberLagging.md'
      - alert: QuorumgateLeaderChanges
        # Not by quorumgate_raft_elections_total: a node counts the leader that it meets at its own start, too, so that an ordinary
        # rolling restart comes to four. The highest term, since a member that is new begins at none.
        expr: max by (job) (quorumgate_raft_term) - min_over_time(max by (job) (quorumgate_raft_term)[15m:]) > 4
        labels: {severity: warning}
        annotations:
          summary: The Quorumgate leader changes too often.
          description: There were {{ $value | humanize }} elections in 15 minutes. Each election delays pushes by about a second.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateLeaderChanges.md'
      - alert: QuorumgateRestarts
        expr: changes(process_start_time_seconds[1h]) > 3 and on (job, instance) last_over_time(quorumgate_build_info[1h])
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} keeps restarting.
          description: The node started {{ $value | humanize }} times within an hour. Clients are unaffected while the other nodes are running.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateRestarts.md'

      # Storage
      - alert: QuorumgateSlowDisk
        expr: quorumgate_raft_log_sync_p99_seconds > 0.1 and rate(quorumgate_raft_log_syncs_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has a slow disk.
          description: The p99 fsync latency of the Raft log is {{ $value | humanizeDuration }}. Each push waits until a quorum has written it to disk.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateSlowDisk.md'
      - alert: QuorumgateSnapshotOld
        expr: quorumgate_raft_applied_index - quorumgate_raft_snapshot_index > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} is not taking snapshots.
          description: The node has applied {{ $value | humanize }} log entries since its last snapshot. Clients are unaffected, but the Raft log grows, and the next start takes longer.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateSnapshotOld.md'
      - alert: QuorumgateDiskLow
        expr: quorumgate_storage_free_bytes < 2 * quorumgate_storage_reserve_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} is low on disk space.
          description: "{{ $value | humanize1024 }}B are free. Pushes will return 507 unless a majority of the nodes have enough space."
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateDiskLow.md'
      - alert: QuorumgateNoSpace
        expr: max by (job, member) (quorumgate_alarm{kind="no_space"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} is out of disk space.
          description: If one of three disks is full, pushes still succeed, but the node may exit. If two are full, pushes return 507, and jobs that do not retry lose their metrics.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateNoSpace.md'
      - alert: QuorumgateNoMemory
        expr: max by (job, member) (quorumgate_alarm{kind="no_memory"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} is low on memory.
          description: More than 80% of the heap is in use. Pushes return 507, and jobs that do not retry lose their metrics. Scrapes and deletions still work.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateNoMemory.md'
      - alert: QuorumgateSendersFull
        expr: max by (job) (quorumgate_alarm{kind="senders_full"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Quorumgate has no memory for more OTLP processes or series of its largest jobs.
          description: Exports of their new processes and series return 503, and processes that exit before a retry succeeds lose those metrics. Small jobs, deltas and pushes are unaffected.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateSendersFull.md'
      - alert: QuorumgateDiverged
        expr: max by (job, member) (quorumgate_alarm{kind="diverged"}) == 1
        labels: {severity: critical}
        annotations:
          summary: The data on member {{ $labels.member }} differs from that of other members.
          description: If a quorum agrees on other data, this member serves no reads. Otherwise, scrapes may return wrong values.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateDiverged.md'
      - alert: QuorumgateCorrupt
        expr: max by (job, member) (quorumgate_alarm{kind="corrupt"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} has a corrupt snapshot.
          description: The member could not rebuild the snapshot from memory. It still serves correct data, but cannot be backed up and may fail to restart.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateCorrupt.md'
      - alert: QuorumgateClockSkew
        expr: max by (job, member) (quorumgate_alarm{kind="clock_skew"}) == 1
        labels: {severity: warning}
        annotations:
          summary: Clock skew detected on member {{ $labels.member }}.
          description: The member's clock differs from the quorum's time, or the Raft log has timestamps in the future. Push times and job states may be wrong; 'quorumgate alarm list' shows the details.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateClockSkew.md'
      - alert: QuorumgateBadConfig
        expr: max by (job, member) (quorumgate_alarm{kind="bad_config"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.member }} cannot apply a changed configuration file.
          description: A change to the node's rules file, web configuration or certificates is not in effect. 'quorumgate alarm list' names the file and the cause. Read it before you restart the node.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateBadConfig.md'
      - alert: QuorumgateCertificateEnds
        expr: quorumgate_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The certificate that {{ $labels.instance }} uses for {{ $labels.use }} expires soon.
          description: The certificate expires in {{ $value | humanizeDuration }}. After that, new connections to this node fail.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateCertificateEnds.md'
      - alert: QuorumgateBackupFails
        expr: quorumgate_backup_failing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Scheduled backups are failing on {{ $labels.instance }}.
          description: The backup directory may be full, missing or read-only. 'quorumgate doctor' shows the cause.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateBackupFails.md'
      - alert: QuorumgateBackupOld
        # For daily backups, or a longer --backup.interval. Only the node that has taken a backup knows of it. The range covers a node that is down or was replaced.
        expr: |
          time() - (max by (job) (max_over_time(quorumgate_backup_timestamp_seconds[7d])) > 0) > 26 * 3600
          and on (job) quorumgate_backup_timestamp_seconds
          unless on (job) time() - quorumgate_backup_timestamp_seconds < quorumgate_backup_interval_seconds + 2 * 3600
        labels: {severity: warning}
        annotations:
          summary: The last Quorumgate backup is too old.
          description: The last backup was taken {{ $value | humanizeDuration }} ago. A restore would lose all pushes since then.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateBackupOld.md'
      - alert: QuorumgateNoBackup
        expr: |
          max by (job) (max_over_time(quorumgate_backup_timestamp_seconds[7d])) == 0
          and on (job) quorumgate_backup_timestamp_seconds
        for: 26h
        labels: {severity: info}
        annotations:
          summary: Quorumgate has no backup.
          description: No node has taken a backup. If the data of all nodes is lost, each metric is missing until its job pushes again.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateNoBackup.md'

      # Pushes, scrapes and jobs
      - alert: QuorumgatePushesFail
        # A load balancer repeats a push on each node that is unavailable, so a sum would count it several times.
        expr: |
          max by (job, reason) (increase(quorumgate_pushes_refused_total{reason="unavailable"}[5m])) > 0
          or sum by (job, reason) (increase(quorumgate_pushes_refused_total{reason=~"unknown|no_space|abandoned"}[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Quorumgate cannot store pushes ({{ $labels.reason }}).
          description: "{{ $value | printf \"%.0f\" }} pushes returned 503, 504 or 507 in the last 5 minutes. Their metrics are lost unless the client or the load balancer retried successfully."
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgatePushesFail.md'
      - alert: QuorumgatePushesRefused
        expr: sum by (job, reason) (increase(quorumgate_pushes_refused_total{reason!~"unavailable|unknown|no_space|abandoned|unauthorized"}[15m])) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: Quorumgate is rejecting pushes ({{ $labels.reason }}).
          description: "{{ $value | printf \"%.0f\" }} pushes in the last 15 minutes were malformed, inconsistent, forbidden, above a limit or too slow. Their metrics are missing from Prometheus."
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgatePushesRefused.md'
      - alert: QuorumgateSenderLockedOut
        # One push is enough, because a nightly job sends no second one. The nodes do not count a 401 that the client retries with credentials.
        expr: sum by (job) (increase(quorumgate_pushes_refused_total{reason="unauthorized"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: Quorumgate is rejecting pushes with a missing or wrong password.
          description: "{{ $value | printf \"%.0f\" }} pushes or pings returned 401 in the last hour, and are lost. 'quorumgate job refused' shows their jobs and addresses."
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateSenderLockedOut.md'
      - alert: QuorumgateRetryWindowShort
        expr: min by (job) (quorumgate_idempotency_window_seconds) < 600
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Quorumgate recognizes the retries of its busiest job for only {{ $value | humanizeDuration }}.
          description: A push of that job that is retried later is added to its totals twice.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateRetryWindowShort.md'
      - alert: QuorumgateLimitReached
        # A limit of 0 is always full. The second line is for pushes that do not fit although some room is left.
        expr: |
          max by (job, rule, source, match, limit) (quorumgate_limit_used >= (quorumgate_limit_max > 0))
          or (sum by (job) (increase(quorumgate_limit_refusals_total[15m])) > 0 unless on (job) quorumgate_limit_used >= (quorumgate_limit_max > 0))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Quorumgate has reached {{ with $labels.limit }}the limit {{ . }}{{ else }}a limit{{ end }}{{ with or $labels.source $labels.rule }} of rule {{ . }} {{ $labels.match }}{{ end }}.
          description: Pushes that add groups or series are rejected, and their metrics are missing from Prometheus. Other pushes succeed.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateLimitReached.md'
      - alert: QuorumgateScrapesFail
        expr: sum by (job, result) (increase(quorumgate_scrapes_total{result=~"refused|stale"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Quorumgate scrapes are {{ $labels.result }}.
          description: Without quorum, a node cannot confirm that its data is current. Refused scrapes leave gaps in Prometheus. Stale scrapes, allowed by --scrape.max-staleness, return old values.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateScrapesFail.md'

      # Jobs. These alerts have the labels of the check and of its rule; see docs/alerts.md.
      #
      # The node whose job states count, because a node that is cut off sees no pushes. It is the leader, or else its most advanced
      # follower, or else the target of a scrape without node metrics (collect[]=jobs), which fails without quorum.
      - record: quorumgate_job_source:info
        expr: |
          group by (job, instance) (
            quorumgate_raft_is_leader == 1
            or on (job) topk by (job) (1, quorumgate_raft_applied_index and on (job, instance) quorumgate_raft_has_leader == 1)
            or on (job) (quorumgate_web_info unless on (job) quorumgate_build_info))
      - alert: QuorumgateJobOverdue
        # Without a source, the part after "or" keeps a firing alert, so that an outage is not reported as a recovery. That ends
        # after a day if the scrape job has no targets. keep_firing_for bridges the time in which a new source applies its log.
        # A learned interval is a guess. Its series has schedule_origin="learned", and for a job without pings, severity="info".
        expr: |
          max without (pushed_instance) (label_replace(
            max without (instance, pod, node, cause, reason) (
              time() - quorumgate_job_problem_time_seconds{cause="overdue"} > 300
              unless on (job, instance) (quorumgate_raft_is_leader == 0 unless on (job, instance) quorumgate_job_source:info)),
            "instance", "$1", "pushed_instance", "(.*)"))
          or ignoring (severity) (
            max without (alertname, alertstate) (ALERTS{alertname="QuorumgateJobOverdue", alertstate="firing"})
            unless on (job) quorumgate_job_source:info
            and on (job) (up == 0 or last_over_time(quorumgate_web_info[1d])))
        for: 1m
        keep_firing_for: 3m
        labels: {severity: '{{ or $labels.severity "warning" }}'}
        annotations:
          summary: The job {{ or $labels.display_name $labels.pushed_job }} is overdue{{ with $labels.instance }} on {{ . }}{{ end }}{{ if eq $labels.schedule_origin "learned" }}, based on its learned interval{{ end }}.
          description: '{{ range printf "topk(1, quorumgate_job_problem_time_seconds{job=%q, problem_id=%q})" $labels.job $labels.problem_id | query }}{{ .Labels.reason }}{{ else }}No details, because Prometheus could not scrape Quorumgate.{{ end }}'
          job_url: '{{ printf "quorumgate_web_info{job=%q} or on () quorumgate_docs:info" $labels.job | query | first | label "url" }}/job?name={{ $labels.pushed_job | urlquery }}'
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateJobOverdue.md'
      - alert: QuorumgateJobFailing
        # The cause is not a label, because the alert would end and begin again whenever the cause changes.
        expr: |
          max without (pushed_instance) (label_replace(
            max without (instance, pod, node, cause, reason) (
              quorumgate_job_problem_time_seconds{cause!="overdue"}
              unless on (job, instance) (quorumgate_raft_is_leader == 0 unless on (job, instance) quorumgate_job_source:info)),
            "instance", "$1", "pushed_instance", "(.*)"))
          or ignoring (severity) (
            max without (alertname, alertstate) (ALERTS{alertname="QuorumgateJobFailing", alertstate="firing"})
            unless on (job) quorumgate_job_source:info
            and on (job) (up == 0 or last_over_time(quorumgate_web_info[1d])))
        for: 1m
        keep_firing_for: 3m
        labels: {severity: '{{ or $labels.severity "warning" }}'}
        annotations:
          summary: The job {{ or $labels.display_name $labels.pushed_job }} is failing{{ with $labels.instance }} on {{ . }}{{ end }}.
          description: '{{ range printf "topk(1, quorumgate_job_problem_time_seconds{job=%q, problem_id=%q})" $labels.job $labels.problem_id | query }}{{ .Labels.reason }}{{ else }}No details, because Prometheus could not scrape Quorumgate.{{ end }}'
          job_url: '{{ printf "quorumgate_web_info{job=%q} or on () quorumgate_docs:info" $labels.job | query | first | label "url" }}/job?name={{ $labels.pushed_job | urlquery }}'
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateJobFailing.md'
