# Three nodes behind a load balancer, and a Prometheus that scrapes them:
#
#   docker compose -f docker/compose.yaml up --build --wait
#   echo "some_metric 3.14" | curl --data-binary @- http://localhost:9091/metrics/job/some_job
#   OTEL_EXPORTER_OTLP_ENDPOINT=http://localhost:9091 ./my-job     # OpenTelemetry, over HTTP or gRPC
#   docker compose -f docker/compose.yaml exec quorumgate-1 quorumgate status
#   docker compose -f docker/compose.yaml kill quorumgate-2        # pushes and scrapes go on
#
# Prometheus is on http://localhost:9090. On three machines: the same flags, with their names instead of those of the services.
name: quorumgate

x-node: &node
  image: quorumgate
  restart: unless-stopped
  # --shutdown.delay, and for the requests in progress then.
  stop_grace_period: 60s
  # The size of the heap follows this limit, which is enough for 50,000 groups. 256m is enough for 1,000.
  mem_limit: 600m
  environment:
    QUORUMGATE_CLUSTER_INITIAL_MEMBERS: n1=quorumgate-1:9191:9192,n2=quorumgate-2:9191:9192,n3=quorumgate-3:9191:9192
    # For commands in these containers.
    QUORUMGATE_ENDPOINTS: quorumgate-1:9192,quorumgate-2:9192,quorumgate-3:9192
    QUORUMGATE_OTLP_GRPC_LISTEN_ADDRESS: ":4317"
    # From the directory "rules". If only the file were mounted, the nodes would miss an editor that replaces it.
    QUORUMGATE_RULES_FILE: /etc/quorumgate/rules/rules.yml
    # Only the balancer, because clients on the host come from another address in its network.
    QUORUMGATE_WEB_TRUSTED_PROXIES: &balancer-address 10.91.91.2
  networks: [gateway]
  read_only: true
  # The JVM unpacks native libraries there.
  tmpfs: /tmp:exec,mode=1777
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  quorumgate-1:
    <<: *node
    # Builds the image for all three, because some versions of compose fail when several services build the same image.
    build:
      context: ..
      dockerfile: docker/Dockerfile
    command: [serve, --cluster.node-id=n1]
    volumes: ["n1:/data", "./rules:/etc/quorumgate/rules:ro"]
  quorumgate-2:
    <<: *node
    command: [serve, --cluster.node-id=n2]
    volumes: ["n2:/data", "./rules:/etc/quorumgate/rules:ro"]
  quorumgate-3:
    <<: *node
    command: [serve, --cluster.node-id=n3]
    volumes: ["n3:/data", "./rules:/etc/quorumgate/rules:ro"]

  balancer:
    image: docker.io/library/haproxy:3.2
    restart: unless-stopped
    mem_limit: 512m
    healthcheck:
      # The image has no curl. This port is BALANCER_METRICS in haproxy.cfg.
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/8405"]
      interval: 5s
      timeout: 3s
      retries: 3
    environment:
      # Docker's name server knows the current addresses of the services.
      FOLLOW_DNS: "yes"
      # For the other services. This port is not published.
      BALANCER_METRICS: ":8405"
      QUORUMGATE_GRPC_1: quorumgate-1:4317
      QUORUMGATE_GRPC_2: quorumgate-2:4317
      QUORUMGATE_GRPC_3: quorumgate-3:4317
    volumes: ["./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    # Without an endpoint, OpenTelemetry SDKs export to localhost:4317 or localhost:4318. Add "4317:9091" and "4318:9091" for them,
    # unless a collector on the host uses those ports.
    ports: ["9091:9091"]
    networks:
      gateway: {ipv4_address: *balancer-address}

  prometheus:
    image: docker.io/prom/prometheus:v3.13.3
    command:
      # These two are the defaults of the image, which a command replaces.
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      # Stores a 0 at the time when a counter was created, so that rate() and increase() see its first increment.
      # Remove it for a version before 3.8, which would drop histograms.
      - --enable-feature=created-timestamp-zero-ingestion
    restart: unless-stopped
    mem_limit: 1g
    healthcheck:
      test: [CMD, wget, -q, --spider, "http://localhost:9090/-/ready"]
      interval: 5s
      timeout: 3s
      retries: 3
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./monitoring/alerts.yml:/etc/prometheus/monitoring/alerts.yml:ro
      - prometheus:/prometheus
    ports: ["9090:9090"]
    networks: [gateway]

networks:
  # The balancer has a fixed address outside of ip_range. If this subnet is in use at your site, change it and that address.
  gateway:
    ipam:
      config: [{subnet: 10.91.91.0/26, ip_range: 10.91.91.32/27, gateway: 10.91.91.1}]

volumes:
  n1:
  n2:
  n3:
  prometheus:
