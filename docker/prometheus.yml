# Prometheus for three nodes behind a load balancer. docker/compose.yaml uses this file unchanged.
#
# It works with Prometheus 2.42 or newer, and needs no feature flags. Before 3.8, some feature flags make Prometheus drop
# histograms; see "Optional Prometheus features" in docs/reference/prometheus.md.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

# Add an alertmanager (alerting:) to get notifications; until then, alerts only appear on the pages of Prometheus.
rule_files: [monitoring/alerts.yml]

# If the nodes ask for a password, add this to both jobs. With access rules, the user needs the permission "scrape" without a match.
#   basic_auth: {username: prometheus, password_file: /etc/prometheus/quorumgate.password}
# The commented lines at the end of each job are for TLS in compose.yaml; see docs/install.md.
scrape_configs:
  # The pushed metrics, from any node that the load balancer chooses, because all nodes expose the same.
  # honor_labels keeps the pushed labels job and instance.
  - job_name: pushed
    honor_labels: true
    params:
      collect[]: [pushed]
    # Enable both lines for the buckets of native histograms, which include the exponential ones of OpenTelemetry.
    # scrape_native_histograms: true            # Prometheus 3.8 or newer
    # always_scrape_classic_histograms: true    # Prometheus 3.0 or newer; keeps the classic buckets
    static_configs:
      - targets: [balancer:9091]
    #tls scheme: https
    #tls tls_config: {ca_file: gateway-ca.crt, server_name: gateway}

  # The metrics of each node about itself. Through the load balancer, these counters would seem to be reset.
  - job_name: quorumgate
    honor_labels: true
    params:
      collect[]: [node]
    static_configs:
      - targets: [quorumgate-1:9091, quorumgate-2:9091, quorumgate-3:9091]
    #tls scheme: https
    #tls tls_config: {ca_file: nodes/ca.crt}
