# Three nodes in Kubernetes, behind HAProxy. Made by docker/kubernetes/render from the chart in docker/helm, which has options.
#
#   docker build -t registry.example.org/quorumgate:0.4.0 -f docker/Dockerfile .
#   docker push registry.example.org/quorumgate:0.4.0
#   sed 's|image: quorumgate:|image: registry.example.org/quorumgate:|' docker/kubernetes/quorumgate.yaml | kubectl apply -f -
#   kubectl exec quorumgate-0 -- quorumgate status
#
# With kind or minikube, you can load the image quorumgate:0.4.0 onto the machines, and apply this file as it is.
#
# Over an installation without HAProxy, start that first, so that the service always has pods. Apply the file with
# "-l app.kubernetes.io/component=node", and then with "-l app.kubernetes.io/name=quorumgate-balancer". Wait with
# "kubectl rollout status daemonset/quorumgate-balancer", and then apply all of it.
#
# Clients and Prometheus use the service "quorumgate", port 9091. Only the nodes can reach the ports 9191 and 9192, if the network of
# your Kubernetes enforces policies. The file works in any namespace. docs/kubernetes.md is the guide.
---
# Operators run commands in a pod (kubectl exec), so they need no other access.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: quorumgate
  labels:
    app.kubernetes.io/name: quorumgate
    app.kubernetes.io/version: 0.4.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: quorumgate
  policyTypes: [Ingress]
  ingress:
    - ports:
        - {port: http}
    - ports:
        - {port: grpc}
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: quorumgate-balancer
    - ports:
        - {port: raft}
        - {port: admin}
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: quorumgate
---
# When machines are drained, one node stops at a time: two of three must remain.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorumgate
  labels:
    app.kubernetes.io/name: quorumgate
    app.kubernetes.io/version: 0.4.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: quorumgate
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorumgate-balancer
  labels:
    app.kubernetes.io/name: quorumgate-balancer
    app.kubernetes.io/version: 0.4.0
data:
  haproxy.cfg: |
    # HAProxy 2.6 or newer in front of three nodes. docker/compose.yaml uses this file unchanged. Elsewhere, set the addresses of the
    # nodes and of HAProxy in the environment, each as HOST:PORT. For five nodes also set QUORUMGATE_4 and QUORUMGATE_5. For a single
    # node set QUORUMGATE_2 and QUORUMGATE_3 to nothing. With BALANCER_CERTIFICATE, a file tls.crt with tls.key beside it, clients use
    # TLS. If the nodes have a --web.route-prefix, set ROUTE_PREFIX to it, as in /gateway.
    # For OTLP over gRPC, set QUORUMGATE_GRPC_1 and so on to the --otlp.grpc-listen-address of each node. Clients use the same address
    # of HAProxy for gRPC as for HTTP.
    # If the nodes have a tls_server_config, set NODES_CA to the file of their authority. All their certificates must have the DNS name
    # in NODES_NAME; those from "quorumgate tls node" have its default. If the nodes demand a client certificate, set
    # NODES_CLIENT_CERTIFICATE to a file tls.crt with tls.key beside it.
    # If root starts HAProxy, as Debian's service does, set BALANCER_USER to the user and group that handle the requests.
    global
      # If there are several nodes, a single node among them must get no push, because its cluster would not have it. It answers
      # 503 to the header Quorumgate-Expect with this value.
    .if defined(QUORUMGATE_1) && streq("${QUORUMGATE_2}${QUORUMGATE_3}","") || defined(QUORUMGATE_2) && defined(QUORUMGATE_3) && streq("${QUORUMGATE_2}${QUORUMGATE_3}","")
      presetenv NODES_EXPECT any
    .else
      presetenv NODES_EXPECT member
    .endif
    .if defined(BALANCER_USER)
      user "${BALANCER_USER-none}"
      group "${BALANCER_USER-none}"
    .endif
      presetenv QUORUMGATE_1 quorumgate-1:9091
      presetenv QUORUMGATE_2 quorumgate-2:9091
      presetenv QUORUMGATE_3 quorumgate-3:9091
      presetenv NODES_NAME quorumgate
      presetenv BALANCER :9091
      # The metrics of HAProxy need no password. Set this to :8405 for a Prometheus on another machine.
      presetenv BALANCER_METRICS 127.0.0.1:8405
      log stdout format raw local0 info
      # Idle connections of clients count as well. A process may need two files for each connection, so raise both limits together.
      maxconn 9000
    .if defined(BALANCER_CERTIFICATE) || defined(NODES_CLIENT_CERTIFICATE)
      # The key of tls.crt is in tls.key, as in the secrets of Kubernetes.
      ssl-load-extra-del-ext
    .endif
      # Only requests that fit in here with their body can be retried. Most pushes have a few kB.
      tune.bufsize 65536

    # With FOLLOW_DNS in the environment, HAProxy resolves names again while it runs, for nodes that return under their name at
    # another address. It then uses only name servers, so the names must not be in /etc/hosts only. Without it, reload HAProxy when an
    # address has changed. A name that is unknown for a while has no effect; only the checks decide whether a node is used.
    resolvers names
      parse-resolv-conf
      hold valid 5s
      hold nx 1d
      hold refused 1d
      hold timeout 1d
      hold other 1d

    defaults main
      mode http
      log global
      option httplog
      option dontlognull
      timeout connect 1s
      timeout check 2s
      # HAProxy refuses bodies that arrive too slowly, before they reach a node.
      option http-buffer-request
      timeout http-request 30s
      # Clients of a Pushgateway do not retry. A client that reuses its connection just when it is closed loses a push. So HAProxy
      # keeps connections for longer than the pauses between pushes, also during a reload, and detects clients that have disappeared.
      # Both timeouts apply between two requests; the shorter one comes first.
      timeout http-keep-alive 1h
      timeout client 1h
      option idle-close-on-response
      option clitcpka
      clitcpka-idle 60s
      # A node holds a push for up to --push.timeout (6 s) during an election. HAProxy must wait longer than that for the response.
      timeout server 60s
      timeout queue 5s
      # Clients such as "nc -N" close their half of the connection after the request. From version 3.3 on, HAProxy would drop that
      # request by default.
      no option abortonclose
      # Each retry goes to another node.
      retries 2
      option redispatch 1
      default-server check inter 1s fastinter 500ms fall 2 rise 1 init-addr last,libc,none
    .if defined(FOLLOW_DNS)
      # Each node is in a backend twice, the second time as a backup.
      default-server resolvers names resolve-opts allow-dup-ip
    .endif
    .if !defined(NODES_CA) && defined(NODES_CLIENT_CERTIFICATE) || !defined(NODES_CA) && strneq("${NODES_NAME}",quorumgate)
      .alert "NODES_NAME and NODES_CLIENT_CERTIFICATE need NODES_CA, which turns on TLS to the nodes"
    .endif
    .if defined(NODES_CA)
      default-server ssl verify required ca-file "${NODES_CA-none}" verifyhost "${NODES_NAME}"
      # The SNI takes precedence over verifyhost, and newer versions would take it from the client's Host header.
      default-server sni "str(${NODES_NAME})" check-sni "${NODES_NAME}"
      # A handshake costs a node more than a push, and counts as connecting. So a burst waits here, and shares few connections.
      # A node can get twice as many, because it is also a backup.
      default-server maxconn 32
      http-reuse always
      timeout connect 10s
      timeout queue 60s
    .endif
    .if defined(NODES_CLIENT_CERTIFICATE)
      default-server crt "${NODES_CLIENT_CERTIFICATE-none}"
    .endif

    # There are no redirects: every node accepts every request, and forwards it to the leader if necessary.
    frontend gateway from main
      # Without the default "none", HAProxy 3.2 warns of an empty argument even when it skips the line.
    .if defined(BALANCER_CERTIFICATE) && defined(QUORUMGATE_GRPC_1)
      # gRPC needs HTTP/2, which HAProxy offers by default only from version 2.8 on.
      bind "${BALANCER}" ssl crt "${BALANCER_CERTIFICATE-none}" alpn h2,http/1.1
    .elif defined(BALANCER_CERTIFICATE)
      bind "${BALANCER}" ssl crt "${BALANCER_CERTIFICATE-none}"
    .else
      bind "${BALANCER}"
    .endif
      # Adds X-Forwarded-For with the client's address, after any that the client has sent. Nodes use it with --web.trusted-proxies.
      option forwardfor
      # In a burst, scrapes and pages pass the pushes that wait here.
      http-request set-priority-class int(-1) if METH_GET !{ path_sub /ping/ }
      # The checks are not enough, because a new HAProxy uses all nodes until it has checked them.
      http-request set-header Quorumgate-Expect "${NODES_EXPECT}"
      # With this key, a push that HAProxy repeats is added only once to an aggregated group.
      http-request set-header Idempotency-Key %[uuid()] unless { req.fhdr(Idempotency-Key) -m len gt 0 }
    .if defined(QUORUMGATE_GRPC_1)
      acl grpc req.hdr(Content-Type) -m beg application/grpc
      use_backend ready-grpc if grpc
    .endif
      default_backend ready

    # Metrics of HAProxy for Prometheus.
    frontend balancer from main
      bind "${BALANCER_METRICS}"
      http-request use-service prometheus-exporter if { path /metrics }
      http-request return status 404

    # If a node fails during a request, or answers 503 ("not stored"):
    # - Requests that read, push or delete a group are retried on another node, because clients of a Pushgateway do not retry.
    #   Repeating such a push only changes the time of the push, and repeating such a delete changes nothing. The drawback: if two
    #   clients write to the same group at the same time, the retried push may win.
    # - Pings are retried like pushes, whatever their method, because a lost ping makes its job overdue.
    # - OTLP exports are retried too. The nodes recognize them, and count them once.
    # - Other requests (wipe, /-/quit, deletes by matchers) are never repeated. A second wipe would delete newer pushes, and a second
    #   /-/quit would stop a second node.
    # If HAProxy cannot connect to a node, every request goes to another one, because the first node has received nothing.
    defaults tried-again from main
      retry-on conn-failure empty-response 503
      balance roundrobin
    .if defined(NODES_CA)
      # With roundrobin, a request joins the queue whenever there is one, even if the backups are idle.
      balance leastconn
    .endif
      option allbackups

    # No node is ready during an election, or when a burst delays the TLS handshakes of all checks. Nodes hold requests during that
    # time, and HAProxy cannot. So the nodes that are only alive are backups, which get requests if none is ready. They must be in the
    # same backend, because a request that is queued or retried cannot change to another one.
    backend ready from tried-again
      acl may-come-twice method GET HEAD OPTIONS
      acl may-come-twice path_reg "^${ROUTE_PREFIX}/+((metrics|ping)/|(api/v1/otlp/)?v1/metrics\$)"
      http-request disable-l7-retry unless may-come-twice
      option httpchk
      http-check send meth GET uri "${ROUTE_PREFIX}/-/ready" ver HTTP/1.1 hdr Host quorumgate hdr Quorumgate-Expect "${NODES_EXPECT}"
      server n1 "${QUORUMGATE_1}" check
      server n1-alive "${QUORUMGATE_1}" backup no-check track alive/n1
    .if strneq("${QUORUMGATE_2}","")
      server n2 "${QUORUMGATE_2}" check
      server n2-alive "${QUORUMGATE_2}" backup no-check track alive/n2
    .endif
    .if strneq("${QUORUMGATE_3}","")
      server n3 "${QUORUMGATE_3}" check
      server n3-alive "${QUORUMGATE_3}" backup no-check track alive/n3
    .endif
    .if defined(QUORUMGATE_4)
      server n4 "${QUORUMGATE_4}" check
      server n4-alive "${QUORUMGATE_4}" backup no-check track alive/n4
    .endif
    .if defined(QUORUMGATE_5)
      server n5 "${QUORUMGATE_5}" check
      server n5-alive "${QUORUMGATE_5}" backup no-check track alive/n5
    .endif

    # This backend only has the checks for the backups.
    backend alive from tried-again
    .if defined(NODES_CA)
      # In a burst, the handshakes of the checks may be late on all nodes.
      default-server fall 40
    .endif
      option httpchk
      http-check send meth GET uri "${ROUTE_PREFIX}/-/healthy?scope=process" ver HTTP/1.1 hdr Host quorumgate hdr Quorumgate-Expect "${NODES_EXPECT}"
      server n1 "${QUORUMGATE_1}" check
    .if strneq("${QUORUMGATE_2}","")
      server n2 "${QUORUMGATE_2}" check
    .endif
    .if strneq("${QUORUMGATE_3}","")
      server n3 "${QUORUMGATE_3}" check
    .endif
    .if defined(QUORUMGATE_4)
      server n4 "${QUORUMGATE_4}" check
    .endif
    .if defined(QUORUMGATE_5)
      server n5 "${QUORUMGATE_5}" check
    .endif

    .if defined(QUORUMGATE_GRPC_1)
    # This follows the checks of the two backends above.
    backend ready-grpc from tried-again
    .if defined(NODES_CA)
      default-server alpn h2
    .endif
      server n1 "${QUORUMGATE_GRPC_1}" proto h2 no-check track ready/n1
      server n1-alive "${QUORUMGATE_GRPC_1}" proto h2 backup no-check track alive/n1
    .if defined(QUORUMGATE_GRPC_2)
      server n2 "${QUORUMGATE_GRPC_2}" proto h2 no-check track ready/n2
      server n2-alive "${QUORUMGATE_GRPC_2}" proto h2 backup no-check track alive/n2
    .endif
    .if defined(QUORUMGATE_GRPC_3)
      server n3 "${QUORUMGATE_GRPC_3}" proto h2 no-check track ready/n3
      server n3-alive "${QUORUMGATE_GRPC_3}" proto h2 backup no-check track alive/n3
    .endif
    .if defined(QUORUMGATE_GRPC_4)
      server n4 "${QUORUMGATE_GRPC_4}" proto h2 no-check track ready/n4
      server n4-alive "${QUORUMGATE_GRPC_4}" proto h2 backup no-check track alive/n4
    .endif
    .if defined(QUORUMGATE_GRPC_5)
      server n5 "${QUORUMGATE_GRPC_5}" proto h2 no-check track ready/n5
      server n5-alive "${QUORUMGATE_GRPC_5}" proto h2 backup no-check track alive/n5
    .endif
    .endif
  start: |
    #!/bin/sh
    # Starts HAProxy in its pod.
    set -eu

    # This address accepts IPv4 too, but HAProxy cannot start with it on a kernel without IPv6.
    if [ -e /proc/net/if_inet6 ]; then
      export BALANCER=:::9091 BALANCER_METRICS=:::8405
    fi

    # Kubernetes replaces the files of a renewed secret. A reload makes HAProxy read them, and closes no connection.
    if [ -n "${BALANCER_CERTIFICATE:-}" ]; then
      loaded=$(cksum <"$BALANCER_CERTIFICATE")
      while sleep 5; do
        found=$(cksum <"$BALANCER_CERTIFICATE") || continue
        [ "$found" = "$loaded" ] || kill -USR2 $$
        loaded=$found
      done &
    fi

    exec haproxy -W -db -f /usr/local/etc/haproxy/haproxy.cfg
---
# These settings are not part of the pods, so that a change restarts none of them. A node reads them at its next start.
apiVersion: v1
kind: ConfigMap
metadata:
  name: quorumgate
  labels:
    app.kubernetes.io/name: quorumgate
    app.kubernetes.io/version: 0.4.0
data:
  QUORUMGATE_CLUSTER_INITIAL_MEMBERS: quorumgate-0=quorumgate-0.quorumgate-nodes:9191:9192,quorumgate-1=quorumgate-1.quorumgate-nodes:9191:9192,quorumgate-2=quorumgate-2.quorumgate-nodes:9191:9192
  # If the cluster exists, a node with an empty volume waits to be added: quorumgate member add, or replace.
  QUORUMGATE_CLUSTER_AUTO_JOIN: "true"
  # For commands: kubectl exec quorumgate-0 -- quorumgate status
  QUORUMGATE_ENDPOINTS: quorumgate-0.quorumgate-nodes:9192,quorumgate-1.quorumgate-nodes:9192,quorumgate-2.quorumgate-nodes:9192
---
# The service for clients and Prometheus. It leads to HAProxy.
apiVersion: v1
kind: Service
metadata:
  name: quorumgate
  labels:
    app.kubernetes.io/component: gateway
    app.kubernetes.io/name: quorumgate
    app.kubernetes.io/version: 0.4.0
spec:
  type: ClusterIP
  internalTrafficPolicy: Cluster
  selector:
    app.kubernetes.io/name: quorumgate-balancer
  ports:
    - name: http
      port: 9091
      targetPort: http
---
# The names of the nodes for each other. They need these names before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: quorumgate-nodes
  labels:
    app.kubernetes.io/name: quorumgate
    app.kubernetes.io/version: 0.4.0
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: quorumgate
  ports:
    - {name: http, port: 9091, targetPort: http}
    - {name: raft, port: 9191, targetPort: raft}
    - {name: admin, port: 9192, targetPort: admin}
---
# For HAProxy, which checks the nodes itself: a fixed address for each node, even if its pod gets another one. With the names
# above, it would learn the new address up to half a minute late, when the next node may be down already.
apiVersion: v1
kind: Service
metadata:
  name: quorumgate-0
  labels:
    app.kubernetes.io/name: quorumgate
    app.kubernetes.io/version: 0.4.0
    app.kubernetes.io/component: node
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: quorumgate
    statefulset.kubernetes.io/pod-name: quorumgate-0
  ports:
    - {name: http, port: 9091, targetPort: http}
    - {name: grpc, port: 9193, targetPort: grpc}
---
apiVersion: v1
kind: Service
metadata:
  name: quorumgate-1
  labels:
    app.kubernetes.io/name: quorumgate
    app.kubernetes.io/version: 0.4.0
    app.kubernetes.io/component: node
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: quorumgate
    statefulset.kubernetes.io/pod-name: quorumgate-1
  ports:
    - {name: http, port: 9091, targetPort: http}
    - {name: grpc, port: 9193, targetPort: grpc}
---
apiVersion: v1
kind: Service
metadata:
  name: quorumgate-2
  labels:
    app.kubernetes.io/name: quorumgate
    app.kubernetes.io/version: 0.4.0
    app.kubernetes.io/component: node
spec:
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: quorumgate
    statefulset.kubernetes.io/pod-name: quorumgate-2
  ports:
    - {name: http, port: 9091, targetPort: http}
    - {name: grpc, port: 9193, targetPort: grpc}
---
# Sends a request to another node if its node fails, and detects within two seconds that a node is down.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: quorumgate-balancer
  labels:
    app.kubernetes.io/name: quorumgate-balancer
    app.kubernetes.io/version: 0.4.0
spec:
  updateStrategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels:
      app.kubernetes.io/name: quorumgate-balancer
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorumgate-balancer
      annotations:
        # HAProxy reads these files only when it starts.
        checksum/config: 15a55db43e3198a66b17d2391b0615f02ff77feb010195f151dc7e7208e35e16
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      # Idle connections of clients are closed after their next response.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 99
        runAsGroup: 99
        fsGroup: 99
        seccompProfile: {type: RuntimeDefault}
      tolerations:
        - operator: Exists
      containers:
        - name: haproxy
          image: docker.io/library/haproxy:3.2
          imagePullPolicy: IfNotPresent
          command: [sh, /usr/local/etc/haproxy/start]
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # Full names, because HAProxy does not use search domains.
            - name: QUORUMGATE_1
              value: "quorumgate-0.$(NAMESPACE).svc.cluster.local:9091"
            - name: QUORUMGATE_2
              value: "quorumgate-1.$(NAMESPACE).svc.cluster.local:9091"
            - name: QUORUMGATE_3
              value: "quorumgate-2.$(NAMESPACE).svc.cluster.local:9091"
            - name: QUORUMGATE_GRPC_1
              value: "quorumgate-0.$(NAMESPACE).svc.cluster.local:9193"
            - name: QUORUMGATE_GRPC_2
              value: "quorumgate-1.$(NAMESPACE).svc.cluster.local:9193"
            - name: QUORUMGATE_GRPC_3
              value: "quorumgate-2.$(NAMESPACE).svc.cluster.local:9193"
            # For the case that the name server starts later than HAProxy.
            - {name: FOLLOW_DNS, value: "yes"}
            # For a Prometheus in another pod.
            - {name: BALANCER_METRICS, value: ":8405"}
          ports:
            - {name: http, containerPort: 9091}
            - {name: metrics, containerPort: 8405}
          readinessProbe:
            tcpSocket: {port: http}
            periodSeconds: 2
            timeoutSeconds: 3
          livenessProbe:
            tcpSocket: {port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 10
          lifecycle:
            preStop:
              # Wait until no service sends connections to this pod any more.
              exec: {command: [sleep, "5"]}
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 50m
              memory: 64Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: config, mountPath: /usr/local/etc/haproxy}
      volumes:
        - name: config
          configMap: {name: quorumgate-balancer}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorumgate
  labels:
    app.kubernetes.io/name: quorumgate
    app.kubernetes.io/version: 0.4.0
spec:
  replicas: 3
  serviceName: quorumgate-nodes
  # No node is ready without a majority, so pods must not wait for each other when they start. Updates still go one by one. The
  # preStop hook below waits for missing nodes.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    # Without a partition, a pod that is deleted during an update would come back with the old values.
    rollingUpdate: {partition: 0}
  # A change of the number of nodes never deletes data.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: quorumgate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: quorumgate
    spec:
      # The node does not use the API of Kubernetes, and must not get flags from the names of services.
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The maximum time that a stopping node waits until the others are a majority without it. To stop it immediately: kubectl
      # exec NAME -- sh -c 'kill 1'
      terminationGracePeriodSeconds: 86400
      securityContext:
        fsGroup: 65534
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65534
        runAsNonRoot: true
        runAsUser: 65534
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          # Otherwise a tainted control plane counts as an empty machine, and no other machine may get a second node.
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: quorumgate
      containers:
        - name: quorumgate
          image: quorumgate:0.4.0
          imagePullPolicy: IfNotPresent
          args: ["serve"]
          envFrom:
            - configMapRef: {name: quorumgate}
          env:
            - name: QUORUMGATE_CLUSTER_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NODES_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: QUORUMGATE_CLUSTER_ADVERTISE_ADDRESS, value: "$(QUORUMGATE_CLUSTER_NODE_ID).quorumgate-nodes:9191"}
            # On all addresses, because the name of the pod may not be known yet when it starts.
            - {name: QUORUMGATE_CLUSTER_LISTEN_ADDRESS, value: ":9191"}
            - {name: QUORUMGATE_ADMIN_LISTEN_ADDRESS, value: ":9192"}
            # Only HAProxy connects to it. The usual port, 4317, may belong to a collector in the same pod.
            - {name: QUORUMGATE_OTLP_GRPC_LISTEN_ADDRESS, value: ":9193"}
            # Longer than HAProxy needs to detect that the node is not ready.
            - {name: QUORUMGATE_SHUTDOWN_DELAY, value: 5s}
            - {name: QUORUMGATE_STORAGE_PATH, value: /data}
          ports:
            - {name: http, containerPort: 9091}
            - {name: raft, containerPort: 9191}
            - {name: admin, containerPort: 9192}
            - {name: grpc, containerPort: 9193}
          resources:
            limits:
              memory: 1024Mi
            requests:
              cpu: 250m
              memory: 512Mi
          # Restoring a backup takes time, and a pod in maintenance never passes this probe. So it has a day.
          startupProbe:
            httpGet: {path: "/-/healthy?scope=process", port: http}
            periodSeconds: 2
            failureThreshold: 43200
            terminationGracePeriodSeconds: 30
          # Whether the process works. Having no leader does not count, or Kubernetes would restart the remaining nodes.
          # A failed probe runs the preStop hook, too. With the grace period of the pod, a hung node might be left for a day.
          livenessProbe:
            failureThreshold: 6
            httpGet:
              path: /-/healthy?scope=process
              port: http
            periodSeconds: 10
            terminationGracePeriodSeconds: 30
            timeoutSeconds: 5
          # Whether a majority has just confirmed that this node is current. An update continues only then.
          readinessProbe:
            failureThreshold: 3
            httpGet:
              path: /-/ready
              port: http
            periodSeconds: 2
            timeoutSeconds: 3
          lifecycle:
            preStop:
              # Moves leadership away before this node stops. If another node is down, the rest may be no majority without this
              # one. It then serves and votes until that node is back. It does not wait if all nodes report that they are
              # being stopped, or if their service was deleted. Bash distinguishes a name that does not exist from a DNS that fails.
              # The command needs the name in the certificate of the node, and must not depend on the DNS.
              exec:
                command:
                  - sh
                  - -c
                  - |
                    case " $QUORUMGATE_MAINTENANCE " in *" $QUORUMGATE_CLUSTER_NODE_ID "*) exit ;; esac
                    host=$QUORUMGATE_CLUSTER_NODE_ID.quorumgate-nodes
                    echo "127.0.0.1 $host" >/tmp/own-host && export QUORUMGATE_JAVA_OPTS=-Djdk.net.hosts.file=/tmp/own-host
                    full=$(quorumgate drain --help | grep -om1 -e --allow-full-stop) # older images lack it
                    quorumgate drain "$QUORUMGATE_CLUSTER_NODE_ID" --endpoints "$host:9192" $full --wait 86340s &
                    drain=$!
                    lookup() { LC_ALL=C bash -c ": </dev/udp/$1.svc.cluster.local./9" 2>&1; }
                    {
                      until lookup "quorumgate-nodes.$NODES_NAMESPACE" | grep -q 'not known' && lookup kubernetes.default; do sleep 2; done
                      kill $drain
                    } >/dev/null 2>&1 &
                    wait $drain && sleep 5 # other pods that were deleted with this one must still see it
                    kill $! 2>/dev/null || true
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - {name: data, mountPath: /data}
            # The JVM unpacks native libraries there.
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources: {requests: {storage: 10Gi}}
