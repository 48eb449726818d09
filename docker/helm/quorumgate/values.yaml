# Values that also exist in the prometheus-pushgateway chart have the same meaning. docs/reference/kubernetes.md lists the
# exceptions. The web UI serves the guide at /docs?page=docs/kubernetes.md.

# Number of Quorumgate pods: 1, 3 or 5.
replicaCount: 3
# Pods to run in maintenance mode, such as [quorumgate-0]. After their next restart, they stay up without running the server. See
# "Loss of quorum" in docs/reference/kubernetes.md.
maintenance: []

# By default, the Service is named RELEASE-quorumgate, and the pods RELEASE-quorumgate-0 and so on. The Service name is truncated
# to 50 characters, even if fullnameOverride sets it.
nameOverride: ""
fullnameOverride: ""
namespaceOverride: ""
clusterDomain: cluster.local

global:
  imageRegistry: ""
  imagePullSecrets: []

# By default, a published chart uses the published image of the same version. The chart in a source checkout uses
# quorumgate:VERSION, which you must build and then load onto the Kubernetes nodes or push to your registry.
image:
  registry: ""
  repository: quorumgate
  # The default is the appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# HAProxy receives all requests from clients and Prometheus. If a Quorumgate pod fails during a request, HAProxy retries the
# request on another pod.
balancer:
  # DaemonSet runs one HAProxy pod on each Kubernetes node. Deployment runs balancer.replicaCount pods, which reduces health check
  # traffic if you have hundreds of Kubernetes nodes. With two replicas, losing the Kubernetes node of either one makes half of
  # all new connections fail for about 40 seconds.
  kind: DaemonSet
  replicaCount: 2
  image:
    # Without a registry, the repository haproxy means docker.io/library/haproxy.
    registry: ""
    repository: haproxy
    tag: "3.2"
    pullPolicy: IfNotPresent
  # A Secret with tls.crt and tls.key, for client TLS. HAProxy reloads the certificate when the Secret changes.
  tls:
    secretName: ""
    # With client TLS, HAProxy also uses TLS to the Quorumgate pods, unless this is false or clusterTls.insecure is set. See
    # "Client TLS" in docs/reference/kubernetes.md.
    # toPods: true
  # A second port of the Service, without TLS, for old senders. It accepts only pushes and pings, and rejects credentials.
  plaintext:
    enabled: false
    port: 9080
  # The following values work like the top-level values of the same name, but apply to the HAProxy pods.
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 512Mi}
  # Replaces the default, which runs HAProxy as user 99. For OpenShift, see examples/openshift.yaml.
  securityContext: {}
  # A high priority lets HAProxy be scheduled on a full Kubernetes node. Defaults to the top-level priorityClassName.
  priorityClassName: ""
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# The Service for clients, which routes to HAProxy. Its port also accepts OTLP over HTTP and gRPC.
service:
  type: ClusterIP
  port: 9091
  portName: http
  # nodePort: 32100
  appProtocol: ""
  clusterIP: ""
  # See "Kubernetes node failure" in docs/reference/kubernetes.md before you set this to Local.
  internalTrafficPolicy: Cluster
  ipDualStack:
    enabled: false
    ipFamilies: [IPv6, IPv4]
    ipFamilyPolicy: PreferDualStack
  loadBalancerIP: ""
  loadBalancerSourceRanges: []
serviceAnnotations: {}
serviceLabels: {}

# Flags and environment variables for `quorumgate serve`, which also accepts the Pushgateway's flags. The HTTP port must stay
# 9091. The chart sets --otlp.grpc-listen-address to :9193, which leaves 4317 free for a collector sidecar.
extraArgs: []
extraVars: []

# The rules for TTL, limits, schedules, aggregation and access, as the text of a rules file: "rules: |" followed by the indented
# file, or --set-file rules=rules.yml. A change restarts no pod. If empty, change the rules with "quorumgate rules edit".
rules: ""
# An existing ConfigMap with the rules file, instead of "rules".
rulesConfigMap:
  name: ""
  # Or several ConfigMaps, such as one per team. Each has the same key, and becomes the file NAME.yml of a rules directory.
  # While one is missing or lacks the key, the rules do not change, and a new pod with an empty volume does not start.
  names: []
  key: rules.yml

# Basic auth. Set basicAuthUsers: {NAME: PASSWORD}, or existingSecret: {name: NAME} for a Secret with the key web-config.yaml.
# To remove both from an installed release, set allowAnonymous: true.
webConfiguration: {}

# Addresses or CIDR ranges whose X-Forwarded-For header is trusted. See "Client IP addresses" in docs/reference/kubernetes.md.
trustedProxies: []

# Mutual TLS between members and for the CLI. By default, the pods generate their certificates. A change needs a full stop; see
# "Certificates" in docs/reference/kubernetes.md.
clusterTls:
  # Your own Secret with tls.crt, tls.key and ca.crt.
  secretName: ""
  # With your own Secret, the certificate names that may use the Raft and admin ports besides those of the pods.
  allowedNames: []
  # No certificates. Whoever reaches the Raft or admin port can read and wipe all groups, without a password.
  insecure: false

# The heap size is derived from the memory limit, which must be at least 256Mi. The default request is enough for 10,000 groups;
# raise it if you have more. If you set only a limit, the default request is lowered to fit. If you set only a request, the
# default limit is raised to fit.
# If extraVars sets the heap size, or reads Java options with valueFrom, the default limit becomes 2Gi. To prevent that, set the
# limit to 1Gi.
# "helm upgrade --reuse-values" keeps the installed chart's defaults, so set both the request and the limit when you use it.
resources:
  requests: {cpu: 250m, memory: 512Mi}
  limits: {memory: 1024Mi}

# JVM profile. "throughput" handles about twice the pushes of "burst", and takes longer to start. The default is "small" below
# 500Mi, "throughput" from 1Gi with at least two CPUs, and otherwise "burst".
profile: ""

persistentVolume:
  enabled: true
  size: 10Gi
  accessModes: [ReadWriteOnce]
  # storageClass: "-"
  annotations: {}
  mountPath: /data
  subPath: ""
  # The next two values are for migrating from a Pushgateway; see "Migrate the data" in docs/reference/kubernetes.md.
  # The PVC that holds the Pushgateway's --persistence.file. The pods mount it read-only, and store their data on their own PVCs.
  existingClaim: ""
  # Name prefix of the pods' PVCs, as in data-quorumgate-0. Defaults to "data", and cannot be changed later.
  claimTemplateName: ""
persistentVolumeLabels: {}

# See "Backups" in docs/kubernetes.md.
backup:
  # A ReadWriteMany PVC. If set, each pod writes a backup to it every `interval`, and retains the latest `keep` backups.
  existingClaim: ""
  interval: 6h
  keep: 28
  # A backup to bootstrap a new cluster from, including at the first installation: a file name on the backup PVC, or an absolute
  # path. Ignored if any pod already has data.
  restoreFrom: ""
  # Takes no backups, and lets a new cluster start empty or from an older backup, despite the later ones on the PVC.
  suspend: false

# How long a terminating pod may wait until the others have quorum without it. See "Upgrades and restarts" in docs/kubernetes.md.
terminationGracePeriodSeconds: 86400

strategy:
  # RollingUpdate or OnDelete.
  type: RollingUpdate
# The chart rejects a budget that allows a loss of quorum.
podDisruptionBudget:
  maxUnavailable: 1

# "spread" distributes the pods evenly over the Kubernetes nodes whose taints they tolerate, even if there are only one or two.
# "hard" never puts two pods on one Kubernetes node, even during a drain. "soft" separates them if possible. "" sets no rule.
# If you set topologySpreadConstraints, "spread" acts as "hard". If you set affinity, "spread" and "hard" act as "soft".
# affinity.podAntiAffinity replaces the chart's rule.
podAntiAffinity: spread
podAntiAffinityTopologyKey: kubernetes.io/hostname
# In the next two values, select the Quorumgate pods by the label app.kubernetes.io/name, whose value is the Service name.
affinity: {}
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
hostAliases: []

deploymentAnnotations: {}
podAnnotations: {}
podLabels: {}

# Generated certificates need an account that no other pod uses, because it can read their key. Without a name, the chart creates one.
serviceAccount:
  create: false
  name: ""
serviceAccountLabels: {}
automountServiceAccountToken: false

securityContext:
  runAsNonRoot: true
  runAsUser: 65534
  runAsGroup: 65534
  fsGroup: 65534
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
containerSecurityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}

# The chart adds the route prefix to both probe paths. The liveness probe always checks /-/healthy?scope=process, so that pods are
# not restarted when the cluster has no leader.
liveness:
  enabled: true
  probe:
    httpGet: {path: "/-/healthy?scope=process", port: http}
    periodSeconds: 10
    timeoutSeconds: 5
    failureThreshold: 6
    # How long a pod that has failed the probe may take to stop.
    terminationGracePeriodSeconds: 30
readiness:
  enabled: true
  probe:
    httpGet: {path: /-/ready, port: http}
    periodSeconds: 2
    timeoutSeconds: 3
    failureThreshold: 3

# Additional containers and volumes for each Quorumgate pod. To mount the pod's data volume, use the name storage-volume.
extraInitContainers: []
extraContainers: []
extraVolumes: []
extraVolumeMounts: []
# Objects or strings, which are evaluated as templates. These named templates of the Pushgateway's chart work, with the prefix
# "prometheus-pushgateway.":
#   fullname                                     the Service name
#   name, chart, namespace, serviceAccountName   the corresponding values for this chart and release
#   selectorLabels                               the labels of the HAProxy pods, to which clients connect
#   defaultLabels                                the labels of the release, and podLabels
extraManifests: []
# Only postStart is allowed, because the chart uses preStop.
lifecycle: {}

# Pods that may push and scrape: allowAll, or customSelectors with a list of podSelector and namespaceSelector entries. Only
# Quorumgate pods can reach the Raft and admin ports. This needs a network plugin that enforces NetworkPolicies.
# Set networkPolicy to null to create no policy.
networkPolicy:
  allowAll: true

ingress:
  enabled: false
  className: ""
  path: /
  pathType: Prefix
  extraPaths: []
  annotations: {}
  hosts: []
  tls: []

# HTTPRoutes of the Gateway API, by name: main: {enabled: true, parentRefs: [{name: GATEWAY}], hostnames: [HOST]}. A route may also
# have labels, annotations, name, matches, filters, timeouts, sessionPersistence, additionalRules and httpsRedirect.
route: {}

# Allows values that make Prometheus scrape the pushed metrics from every pod, such as the annotation prometheus.io/scrape.
# Prometheus then stores a copy of each pushed series per pod.
allowDuplicateScrapes: false

# Creates two ServiceMonitors for the Prometheus Operator: one for the pushed metrics (job "pushed"), and one for Quorumgate's own
# metrics, which the alerts need.
serviceMonitor:
  enabled: false
  namespace: ""
  # The "job" label of Quorumgate's own metrics; defaults to quorumgate/NAMESPACE/NAME. It must start with "quorumgate". It must
  # also be unique per release, or a healthy release could mask another release's alerts.
  nodesJob: ""
  # If left at /metrics, the path is derived from the flags.
  telemetryPath: /metrics
  interval: ""
  scrapeTimeout: ""
  # The user in webConfiguration.basicAuthUsers that Prometheus scrapes as; defaults to the first in alphabetical order. With
  # access rules, this user needs the "scrape" permission.
  basicAuthUser: ""
  # Secret references for the username and password, needed with webConfiguration.existingSecret. null scrapes without
  # authentication.
  basicAuth: {}
  bearerTokenFile: ""
  # With balancer.tls, scheme and tlsConfig apply only to the job "pushed".
  scheme: ""
  tlsConfig: {}
  # With balancer.tls and a monitor in another namespace: a copy of the pods' ca.crt there, as {configMap: {name: NAME, key: ca.crt}}.
  nodesCa: {}
  additionalLabels: {}
  honorLabels: true
  metricRelabelings: []
  # Only for the job "pushed".
  relabelings: []

# Alerting rules for the Prometheus Operator. The namespace and labels default to the serviceMonitor settings.
prometheusRule:
  enabled: false
  namespace: ""
  additionalLabels: {}

# The dashboard, as a ConfigMap for Grafana's sidecar. Its default label is grafana_dashboard: "1".
grafanaDashboard:
  enabled: false
  namespace: ""
  labels: {}
  annotations: {}
