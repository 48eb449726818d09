# Alerts about a cluster of Quorumgate, for Prometheus. Use it as it is: rule_files: [alerts.yml]
#
# They need the two scrape jobs of docker/prometheus.yml: "pushed" for the pushed metrics, through the load balancer, and "quorumgate" for the
# metrics of each node. Rules group by job, so use one job for each cluster. To test the rules: promtool test rules *.test.yml
#
# All rules are in one group, so that Prometheus evaluates the first rule before the alerts that use it.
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
          description: Pushes and scrapes are answered with 503. Batch jobs that do not retry lose their metrics.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateNoLeader.md'
      - alert: QuorumgateCannotBeScraped
        # The second line is for a scrape job that is missing, has another name, or gets only pushed metrics.
        expr: |
          max by (job) (up{job=~"quorumgate.*"}) == 0
          or (absent(quorumgate_build_info) unless on () max by (job) (up{job=~"quorumgate.*"}) == 0)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot scrape any node of Quorumgate.
          description: The state of the cluster is unknown, and the other alerts cannot fire. The page "Targets" of Prometheus shows the cause. With 401, the scrape job lacks the right password. With 403, its user lacks the right "scrape". Without an answer, all nodes may be down.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateCannotBeScraped.md'
      - alert: QuorumgateTwoLeaders
        # By the alarm, not by the number of leaders, because the nodes are not scraped at the same moment.
        expr: max by (job, member) (quorumgate_alarm{kind="two_leaders"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} of Quorumgate leads next to another leader.
          description: Both leaders may acknowledge pushes, and scrapes return only the data of one of them.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateTwoLeaders.md'
      - alert: QuorumgateMemberImpaired
        # For over a minute of the last five. With "for", a fault that comes and goes would never fire.
        expr: max by (job, member) (count_over_time(quorumgate_alarm{kind="impaired"}[5m:5s])) > 12
        labels: {severity: warning}
        annotations:
          summary: Member {{ $labels.member }} of Quorumgate runs, but cannot do its part.
          description: The other members serve without it if they are a healthy majority. 'quorumgate doctor' names the cause.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateMemberImpaired.md'
      - alert: QuorumgateMemberDown
        expr: max by (job, member) (quorumgate_raft_follower_silence_seconds) > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Member {{ $labels.member }} of Quorumgate is down.
          description: The leader has not heard from {{ $labels.member }} for {{ $value | humanizeDuration }}. Clients notice nothing as long as a majority of the members is running.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateMemberDown.md'
      - alert: QuorumgateQuorumAtRisk
        expr: max by (job) (quorumgate_raft_tolerance) <= 0 and max by (job) (quorumgate_raft_voters > 1 or quorumgate_raft_non_voters > 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Quorumgate cannot tolerate another failure.
          description: Only a bare majority of the members is running, or too few of them have a vote. Clients notice nothing yet, but the next failure stops pushes and scrapes.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateQuorumAtRisk.md'
      - alert: QuorumgateTargetDown
        expr: up{job=~"pushed|quorumgate.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.
          description: Scrapes of the job {{ $labels.job }} fail. If the target is the load balancer, all pushed metrics are missing from Prometheus. If it is a node, only the metrics of that node are missing.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateTargetDown.md'
      - alert: QuorumgateNodeCutOff
        expr: (min by (job, instance) (quorumgate_raft_has_leader) == 0) and on (job) (max by (job) (quorumgate_raft_has_leader) == 1)
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} has lost its connection to the leader.
          description: The node answers pushes and scrapes with 503. Load balancers that check /-/ready use the other nodes.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateNodeCutOff.md'
      - alert: QuorumgateMemberLagging
        expr: max by (job, member) (quorumgate_raft_follower_lag_entries) > 10000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Member {{ $labels.member }} of Quorumgate is {{ $value | humanize }} entries behind.
          description: Clients notice nothing, but this member cannot take over if another one fails.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateMemberLagging.md'
      - alert: QuorumgateLeaderChanges
        # Not by quorumgate_raft_elections_total: a node counts the leader that it meets at its own start, too, so that an ordinary
        # rolling restart comes to four. The highest term, since a member that is new begins at none.
        expr: max by (job) (quorumgate_raft_term) - min_over_time(max by (job) (quorumgate_raft_term)[15m:]) > 4
        labels: {severity: warning}
        annotations:
          summary: The leader of Quorumgate changes too often.
          description: There were {{ $value | humanize }} elections in 15 minutes. During each election, pushes wait for about a second. They do not fail.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateLeaderChanges.md'
      - alert: QuorumgateRestarts
        expr: changes(process_start_time_seconds[1h]) > 3 and on (job, instance) last_over_time(quorumgate_build_info[1h])
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} keeps restarting.
          description: It started {{ $value | humanize }} times within an hour. Clients notice nothing as long as the other nodes are running.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateRestarts.md'

      # Storage
      - alert: QuorumgateSlowDisk
        expr: quorumgate_raft_log_sync_p99_seconds > 0.1 and rate(quorumgate_raft_log_syncs_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is slow.
          description: One percent of the log writes take {{ $value | humanizeDuration }} or longer. Pushes wait for the disks of a majority.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateSlowDisk.md'
      - alert: QuorumgateSnapshotOld
        expr: quorumgate_raft_applied_index - quorumgate_raft_snapshot_index > 100000
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.instance }} takes no snapshots.
          description: Its newest snapshot is {{ $value | humanize }} entries old. Clients notice nothing, but the log grows, and the next start takes longer.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateSnapshotOld.md'
      - alert: QuorumgateDiskLow
        expr: quorumgate_storage_free_bytes < 2 * quorumgate_storage_reserve_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is filling up.
          description: "{{ $value | humanize1024 }}B are free. Once fewer than a majority of the nodes have enough space, pushes are answered with 507."
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateDiskLow.md'
      - alert: QuorumgateNoSpace
        expr: max by (job, member) (quorumgate_alarm{kind="no_space"}) == 1
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.member }} is full.
          description: If one of three disks is full, pushes go on, but the node may stop. If two are full, pushes are answered with 507, and jobs that do not retry lose their metrics.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateNoSpace.md'
      - alert: QuorumgateNoMemory
        expr: max by (job, member) (quorumgate_alarm{kind="no_memory"}) == 1
        labels: {severity: critical}
        annotations:
          summary: The memory of {{ $labels.member }} is full.
          description: Groups take more than four fifths of its heap. Pushes are answered with 507, and jobs that do not retry lose their metrics. Scrapes and deletions go on.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateNoMemory.md'
      - alert: QuorumgateDiverged
        expr: max by (job, member) (quorumgate_alarm{kind="diverged"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} stores other data than the majority.
          description: Scrapes of this member may return wrong values.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateDiverged.md'
      - alert: QuorumgateCorrupt
        expr: max by (job, member) (quorumgate_alarm{kind="corrupt"}) == 1
        labels: {severity: critical}
        annotations:
          summary: Member {{ $labels.member }} has a damaged snapshot.
          description: The member still serves correct data, but it may not start again, and it cannot be backed up.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateCorrupt.md'
      - alert: QuorumgateClockSkew
        expr: max by (job, member) (quorumgate_alarm{kind="clock_skew"}) == 1
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.member }} or the cluster time is wrong.
          description: The clock differs from the leader's, or cluster time is ahead of it. Push times and job states may be wrong; 'quorumgate alarm list' has the details.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateClockSkew.md'
      - alert: QuorumgateBadConfig
        expr: max by (job, member) (quorumgate_alarm{kind="bad_config"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Node {{ $labels.member }} has invalid configuration files.
          description: The certificates or the web configuration on its disk cannot be used. The node still uses the old ones, but its next start will fail.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateBadConfig.md'
      - alert: QuorumgateCertificateEnds
        expr: quorumgate_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.instance }} for {{ $labels.use }} expires soon.
          description: It expires in {{ $value | humanizeDuration }}. After that, new connections to this node fail.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateCertificateEnds.md'
      - alert: QuorumgateBackupFails
        expr: quorumgate_backup_failing == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} cannot take its scheduled backups.'
          description: Its backup folder may be full, missing or read-only. "quorumgate doctor" names the cause.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateBackupFails.md'
      - alert: QuorumgateBackupOld
        # For daily backups, or a longer --backup.interval. Only the node that has taken a backup knows of it. The range covers a node that is down or was replaced.
        expr: |
          time() - (max by (job) (max_over_time(quorumgate_backup_timestamp_seconds[7d])) > 0) > 26 * 3600
          and on (job) quorumgate_backup_timestamp_seconds
          unless on (job) time() - quorumgate_backup_timestamp_seconds < quorumgate_backup_interval_seconds + 2 * 3600
        labels: {severity: warning}
        annotations:
          summary: The last backup of Quorumgate is too old.
          description: It was taken {{ $value | humanizeDuration }} ago. A restore would lose all pushes since then.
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
          description: "{{ $value | printf \"%.0f\" }} pushes of the last 5 minutes were answered with 503, 504 or 507. Jobs that do not retry have lost their metrics, unless the load balancer has sent the push to another node."
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgatePushesFail.md'
      - alert: QuorumgatePushesRefused
        expr: sum by (job, reason) (increase(quorumgate_pushes_refused_total{reason!~"unavailable|unknown|no_space|abandoned"}[15m])) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: Quorumgate rejects pushes ({{ $labels.reason }}).
          description: "{{ $value | printf \"%.0f\" }} pushes of the last 15 minutes were malformed, inconsistent, forbidden, above a limit or too slow. Their metrics are missing from Prometheus."
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgatePushesRefused.md'
      - alert: QuorumgateLimitReached
        # A limit of 0 is always full. The second line is for pushes that do not fit although some room is left.
        expr: |
          max by (job, rule, match, limit) (quorumgate_limit_used >= (quorumgate_limit_max > 0))
          or (sum by (job) (increase(quorumgate_limit_refusals_total[15m])) > 0 unless on (job) quorumgate_limit_used >= (quorumgate_limit_max > 0))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Quorumgate has reached {{ with $labels.limit }}the limit {{ . }}{{ else }}a limit{{ end }}{{ with $labels.rule }} of rule {{ . }} {{ $labels.match }}{{ end }}.
          description: Pushes that need more groups or series are refused, and their metrics are missing from Prometheus. Other pushes go on.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateLimitReached.md'
      - alert: QuorumgateScrapesFail
        expr: sum by (job, result) (increase(quorumgate_scrapes_total{result=~"refused|stale"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Scrapes of Quorumgate are {{ $labels.result }}.
          description: Without a majority, a node cannot know whether it is up to date. Refused scrapes leave gaps in Prometheus. Stale ones, which --scrape.max-staleness allows, return old values.
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateScrapesFail.md'

      # Jobs. These alerts have the labels of the check and of its rule; see docs/alerts.md.
      - alert: QuorumgateJobOverdue
        # Only the leader counts, because a node that is cut off sees no pushes. keep_firing_for bridges a change of the leader.
        # A learned interval is a guess. Its series has schedule_origin="learned", and severity="info" unless a rule sets another.
        expr: |
          max without (pushed_instance) (label_replace(
            max without (instance, pod, node, cause, reason) (time() - quorumgate_job_problem_time_seconds{cause="overdue"} > 300 unless on (job, instance) quorumgate_raft_is_leader == 0),
            "instance", "$1", "pushed_instance", "(.*)"))
        for: 1m
        keep_firing_for: 3m
        labels: {severity: '{{ or $labels.severity "warning" }}'}
        annotations:
          summary: The job {{ $labels.pushed_job }} is overdue{{ with $labels.instance }} on {{ . }}{{ end }}{{ if eq $labels.schedule_origin "learned" }}, by its learned interval{{ end }}.
          description: '{{ range printf "topk(1, quorumgate_job_problem_time_seconds{job=%q, problem_id=%q})" $labels.job $labels.problem_id | query }}{{ .Labels.reason }}{{ end }}'
          job_url: '{{ printf "quorumgate_web_info{job=%q} or on () quorumgate_docs:info" $labels.job | query | first | label "url" }}/job?name={{ $labels.pushed_job | urlquery }}'
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateJobOverdue.md'
      - alert: QuorumgateJobFailing
        # The cause is not a label, because the alert would end and begin again whenever the cause changes.
        expr: |
          max without (pushed_instance) (label_replace(
            max without (instance, pod, node, cause, reason) (quorumgate_job_problem_time_seconds{cause!="overdue"} unless on (job, instance) quorumgate_raft_is_leader == 0),
            "instance", "$1", "pushed_instance", "(.*)"))
        for: 1m
        keep_firing_for: 3m
        labels: {severity: '{{ or $labels.severity "warning" }}'}
        annotations:
          summary: The job {{ $labels.pushed_job }} is failing{{ with $labels.instance }} on {{ . }}{{ end }}.
          description: '{{ range printf "topk(1, quorumgate_job_problem_time_seconds{job=%q, problem_id=%q})" $labels.job $labels.problem_id | query }}{{ .Labels.reason }}{{ end }}'
          job_url: '{{ printf "quorumgate_web_info{job=%q} or on () quorumgate_docs:info" $labels.job | query | first | label "url" }}/job?name={{ $labels.pushed_job | urlquery }}'
          runbook_url: '{{ query "quorumgate_docs:info" | first | label "url" }}/docs?page=docs/runbooks/QuorumgateJobFailing.md'
