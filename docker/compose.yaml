# Three nodes behind a load balancer, and a Prometheus that scrapes them:
#
#   docker compose -f docker/compose.yaml up --build --wait
#   echo "some_metric 3.14" | curl --data-binary @- http://localhost:9091/metrics/job/some_job
#   OTEL_EXPORTER_OTLP_ENDPOINT=http://localhost:9091 ./my-job     # OpenTelemetry, over HTTP or gRPC
#   docker compose -f docker/compose.yaml exec quorumgate-1 quorumgate status
#   docker compose -f docker/compose.yaml kill quorumgate-2        # pushes and scrapes go on
#
# Prometheus is on http://localhost:9090. docs/install.md explains rules, passwords, and the lines for TLS below.
# For three machines, see docs/clustering.md.
name: quorumgate

x-node: &node
  image: quorumgate
  restart: unless-stopped
  # --shutdown.delay, and for the requests in progress then.
  stop_grace_period: 60s
  # The size of the heap follows this limit, which is enough for 50,000 groups. 256m is enough for 1,000.
  mem_limit: 600m
  depends_on: &after-certificates
    certificates: {condition: service_completed_successfully}
  # The nodes use rules.yml and web.yml only if you have created them, so that no update of this checkout replaces your rules or
  # passwords. If the nodes cannot look, they report that.
  entrypoint:
    - bash
    - -c
    - |
      may_exist() { [[ -e $$1 || -L $$1 || ! -x $${1%/*} ]]; }
      rules=/etc/quorumgate/rules/rules.yml web=/etc/quorumgate/web/web.yml
      if may_exist $$rules; then export QUORUMGATE_RULES_FILE=$${QUORUMGATE_RULES_FILE-$$rules}; fi
      if may_exist $$web; then export QUORUMGATE_WEB_CONFIG_FILE=$${QUORUMGATE_WEB_CONFIG_FILE-$$web}; fi
      exec /usr/local/bin/entrypoint "$$@"
    - node
  environment:
    QUORUMGATE_CLUSTER_INITIAL_MEMBERS: n1=quorumgate-1:9191:9192,n2=quorumgate-2:9191:9192,n3=quorumgate-3:9191:9192
    QUORUMGATE_CLUSTER_TLS_DIR: /etc/quorumgate/tls
    # For commands in these containers.
    QUORUMGATE_ENDPOINTS: quorumgate-1:9192,quorumgate-2:9192,quorumgate-3:9192
    QUORUMGATE_TLS_DIR: /etc/quorumgate/tls
    QUORUMGATE_OTLP_GRPC_LISTEN_ADDRESS: ":4317"
    # Only the balancer, because clients on the host come from another address in its network.
    QUORUMGATE_WEB_TRUSTED_PROXIES: &balancer-address 10.91.91.2
  networks: [gateway]
  read_only: true
  # The JVM unpacks native libraries there.
  tmpfs: /tmp:exec,mode=1777
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

services:
  # Creates the nodes' certificate for the Raft and admin ports at the first start. It is valid for 100 years, because nothing would
  # renew it. The key of its CA exists only in this container's memory, so no other certificate can be issued.
  certificates:
    image: quorumgate
    entrypoint:
      - bash
      - -ec
      - |
        tls=/etc/quorumgate/tls ca=/etc/quorumgate/ca
        if [[ ! -s $$tls/tls.crt ]]; then
          cd "$$(mktemp -d)"
          # The commands' advice on further steps does not apply here.
          quietly() { "$$@" >log 2>&1 || { cat log; exit 1; }; }
          quietly quorumgate tls init --dir=new --days=36500
          quietly quorumgate tls node quorumgate --dir=new --days=36500 --san=quorumgate-{1..5}
          install -m 640 -t "$$tls" new/quorumgate/{ca.crt,tls.key}
          # This file comes last, so that an interrupted run is repeated.
          install -m 640 new/quorumgate/tls.crt "$$tls/next.crt"
          sync "$$tls"/*
          mv "$$tls/next.crt" "$$tls/tls.crt"
          sync "$$tls"
          echo "created the certificates"
        fi
        cmp -s "$$tls/ca.crt" "$$ca/ca.crt" || install -m 644 -t "$$ca" "$$tls/ca.crt"
    # New volumes belong to root. The nodes have this group.
    user: "0:65534"
    volumes: ["tls:/etc/quorumgate/tls", "ca:/etc/quorumgate/ca"]
    network_mode: none
    healthcheck: {disable: true}
    read_only: true
    tmpfs: ["/tmp:exec,mode=1777", /data]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  quorumgate-1:
    <<: *node
    # Builds the image for all three, because some versions of compose fail when several services build the same image.
    build:
      context: ..
      dockerfile: docker/Dockerfile
    command: [serve, --cluster.node-id=n1]
    # Directories are mounted instead of files, or the nodes would miss an editor that replaces a file.
    volumes: ["n1:/data", "tls:/etc/quorumgate/tls:ro", "./rules:/etc/quorumgate/rules:ro", "./web:/etc/quorumgate/web:ro"]
  quorumgate-2:
    <<: *node
    command: [serve, --cluster.node-id=n2]
    volumes: ["n2:/data", "tls:/etc/quorumgate/tls:ro", "./rules:/etc/quorumgate/rules:ro", "./web:/etc/quorumgate/web:ro"]
  quorumgate-3:
    <<: *node
    command: [serve, --cluster.node-id=n3]
    volumes: ["n3:/data", "tls:/etc/quorumgate/tls:ro", "./rules:/etc/quorumgate/rules:ro", "./web:/etc/quorumgate/web:ro"]

  balancer:
    image: docker.io/library/haproxy:3.2
    restart: unless-stopped
    mem_limit: 512m
    depends_on: *after-certificates
    # What clients send with TLS must not continue in plaintext.
    command:
      - sh
      - -c
      - |
        if [ -n "$${BALANCER_CERTIFICATE:-}" ] && [ -z "$${NODES_CA:-}" ]; then
          echo "BALANCER_CERTIFICATE needs NODES_CA, which turns on TLS to the nodes; see 'Docker Compose' in docs/install.md" >&2
          exit 1
        fi
        exec haproxy -W -db -f /usr/local/etc/haproxy/haproxy.cfg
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
      #tls BALANCER_CERTIFICATE: /etc/quorumgate/gateway/tls.crt
      #tls NODES_CA: /etc/quorumgate/ca/ca.crt
    volumes:
      - ./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro
      - ca:/etc/quorumgate/ca:ro
      #tls - ./gateway-tls/gateway:/etc/quorumgate/gateway:ro
    # Without an endpoint, OpenTelemetry SDKs export to localhost:4317 or localhost:4318. Add "4317:9091" and "4318:9091" for them,
    # unless a collector on the host uses those ports.
    ports: ["9091:9091"]
    networks:
      gateway: {ipv4_address: *balancer-address}

  prometheus:
    image: docker.io/prom/prometheus:v3.13.7
    command:
      # These two are the defaults of the image, which a command replaces.
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      # Stores a 0 at the time when a counter was created, so that rate() and increase() see its first increment.
      # Remove it for a version before 3.8, which would drop histograms.
      - --enable-feature=created-timestamp-zero-ingestion
    restart: unless-stopped
    mem_limit: 1g
    depends_on: *after-certificates
    healthcheck:
      test: [CMD, wget, -q, --spider, "http://localhost:9090/-/ready"]
      interval: 5s
      timeout: 3s
      retries: 3
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./monitoring/alerts.yml:/etc/prometheus/monitoring/alerts.yml:ro
      - prometheus:/prometheus
      - ca:/etc/prometheus/nodes:ro
      #tls - ./gateway-tls/gateway/ca.crt:/etc/prometheus/gateway-ca.crt:ro
    # Only for this machine, because Prometheus shows all pushed metrics without a password.
    ports: ["127.0.0.1:9090:9090"]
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
  # The nodes' certificate and key, which allow every command. Only the nodes may mount this volume.
  tls:
  # Only the certificate of their CA.
  ca:
