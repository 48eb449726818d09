# Prometheus for three nodes behind a load balancer. docker/compose.yaml uses this file unchanged.
#
# Start Prometheus with --enable-feature=created-timestamp-zero-ingestion. Otherwise rate() and increase() miss the first
# increment of each total, so a rare error counter shows nothing.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

# Add an alertmanager (alerting:) to get notifications; until then, alerts only appear on the pages of Prometheus.
rule_files: [monitoring/alerts.yml]

# If the nodes ask for a password, add this to both jobs. With access rules, the user needs the right "scrape" without a match.
#   basic_auth: {username: prometheus, password_file: /etc/prometheus/quorumgate.password}
scrape_configs:
  # The pushed metrics, from any node that the load balancer chooses, because all nodes expose the same.
  # honor_labels keeps the pushed labels job and instance.
  - job_name: pushed
    honor_labels: true
    params:
      collect[]: [pushed]
    # Enable both lines for the buckets of native histograms, which include the exponential ones of OpenTelemetry. The second line
    # keeps classic buckets. Prometheus before 3.8 refuses the first line, and needs --enable-feature=native-histograms instead.
    # scrape_native_histograms: true
    # always_scrape_classic_histograms: true
    static_configs:
      - targets: [balancer:9091]

  # The metrics of each node about itself. Through the load balancer, these counters would seem to be reset.
  - job_name: quorumgate
    honor_labels: true
    params:
      collect[]: [node]
    static_configs:
      - targets: [quorumgate-1:9091, quorumgate-2:9091, quorumgate-3:9091]
