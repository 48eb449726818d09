# Values that also exist in the chart prometheus-pushgateway have the same meaning. The guide, docs/kubernetes.md, lists the
# exceptions. Each node serves it at /docs?page=docs/kubernetes.md.

# Number of nodes: 1, 3 or 5.
replicaCount: 3
# Has no effect. The nodes find out by themselves whether their cluster exists.
founded: false
# Pods that stay up without their node from their next start on, such as [quorumgate-0]. See "The majority is lost" in docs/kubernetes.md.
maintenance: []

# The pods of a release "a" are a-quorumgate-0 and so on, unless you set one of these names.
nameOverride: ""
fullnameOverride: ""
namespaceOverride: ""
clusterDomain: cluster.local

global:
  imageRegistry: ""
  imagePullSecrets: []

# With these defaults, the chart of a release uses the published image of that release. The chart in a checkout uses
# quorumgate:VERSION, which you must build and load onto the machines, or push to your registry.
image:
  registry: ""
  repository: quorumgate
  # The default is the appVersion of the chart.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# HAProxy receives the requests of clients and Prometheus. If a node fails during a request, HAProxy sends the request to another
# one.
balancer:
  # DaemonSet: one HAProxy on each machine, for its clients. Deployment: replicaCount of them, for a Kubernetes with hundreds of
  # machines, which would make too many health checks. If a machine with one of two is lost, half of the new connections fail
  # until Kubernetes detects the loss after 40 seconds.
  kind: DaemonSet
  replicaCount: 2
  image:
    # Without a registry, the repository haproxy means docker.io/library/haproxy.
    registry: ""
    repository: haproxy
    tag: "3.2"
    pullPolicy: IfNotPresent
  # A secret with tls.crt and tls.key, for TLS with clients. HAProxy follows its changes.
  tls:
    secretName: ""
  # Like the same values for the nodes below.
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 512Mi}
  # Replaces the default, which runs HAProxy as user 99. For OpenShift, see examples/openshift.yaml.
  securityContext: {}
  # Gives HAProxy room on a full machine. The default is the class of the nodes.
  priorityClassName: ""
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# The service for clients, which leads to HAProxy. Its port also accepts OTLP, over HTTP and gRPC.
service:
  type: ClusterIP
  port: 9091
  portName: http
  # nodePort: 32100
  appProtocol: ""
  clusterIP: ""
  # See "When a machine is lost" in docs/kubernetes.md before you set this to Local.
  internalTrafficPolicy: Cluster
  ipDualStack:
    enabled: false
    ipFamilies: [IPv6, IPv4]
    ipFamilyPolicy: PreferDualStack
  loadBalancerIP: ""
  loadBalancerSourceRanges: []
serviceAnnotations: {}
serviceLabels: {}

# Flags of `quorumgate serve`, and environment variables, for each node. The flags include those of the Pushgateway. The port
# stays 9091, and the chart sets --otlp.grpc-listen-address to :9193, which leaves 4317 free for a collector in the same pod.
extraArgs: []
extraVars: []

# Users of the HTTP port: basicAuthUsers: {NAME: PASSWORD}, or existingSecret: {name: NAME} with a file web-config.yaml.
webConfiguration: {}

# Addresses or CIDR ranges from which the nodes accept X-Forwarded-For. See "Addresses of clients" in docs/kubernetes.md.
trustedProxies: []

# Certificates for connections between nodes and for operators: a secret with tls.crt, tls.key and ca.crt.
clusterTls:
  secretName: ""

# The size of the heap follows the memory limit, and the chart refuses a limit below 256Mi. The request is enough for 10,000 groups;
# raise it as they grow. A default request is lowered to your limit, and a default limit is raised to your request. If extraVars
# sets the size of the heap, or takes Java options from elsewhere, the default limit becomes 2Gi; write 1Gi to keep it.
# "helm upgrade --reuse-values" keeps the defaults of the installed chart, so with it, set both the request and the limit.
resources:
  requests: {cpu: 250m, memory: 512Mi}
  limits: {memory: 1024Mi}

# burst answers the first pushes after a start soonest. throughput takes more pushes under a lasting load. By default, a node
# has burst, small below a memory limit of 500Mi, and throughput from 4Gi.
profile: ""

persistentVolume:
  enabled: true
  size: 10Gi
  accessModes: [ReadWriteOnce]
  # storageClass: "-"
  annotations: {}
  mountPath: /data
  subPath: ""
  # These two are for the data of a Pushgateway; see "Take over the data" in docs/kubernetes.md.
  # A claim with its --persistence.file. The nodes only read that, and keep their data on their own volumes.
  existingClaim: ""
  # The claims of the nodes are named CLAIMTEMPLATENAME-NAME-0 and so on; the default is "data". It cannot be changed later.
  claimTemplateName: ""
persistentVolumeLabels: {}

# See "Backups" in docs/kubernetes.md.
backup:
  # A claim with the mode ReadWriteMany. With it, each node writes a backup there at each interval, and keeps so many.
  existingClaim: ""
  interval: 6h
  keep: 28
  # A file on that claim, or an absolute path. A new cluster begins with its data, also at a first installation. It has no effect
  # while any node has data.
  restoreFrom: ""

# How long a stopping node may wait until the others are a majority without it. See "Updates" in docs/kubernetes.md.
terminationGracePeriodSeconds: 86400

strategy:
  # RollingUpdate or OnDelete.
  type: RollingUpdate
# The chart refuses a budget that does not keep a majority.
podDisruptionBudget:
  maxUnavailable: 1

# spread: evenly over the machines whose taints the nodes tolerate, so it also works on one or two. hard: never two nodes on one
# machine, also while a machine is drained. soft: apart if possible. "": no rule.
# With topologySpreadConstraints, spread means hard. With affinity, the rule is soft, and a podAntiAffinity in affinity replaces it.
podAntiAffinity: spread
podAntiAffinityTopologyKey: kubernetes.io/hostname
# In these two, select the nodes by the label app.kubernetes.io/name, whose value is the name of the service.
affinity: {}
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
hostAliases: []

deploymentAnnotations: {}
podAnnotations: {}
podLabels: {}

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

# The chart adds the route prefix to the paths of both probes. The liveness probe always checks /-/healthy?scope=process, so that
# nodes without a leader are not restarted.
liveness:
  enabled: true
  probe:
    httpGet: {path: "/-/healthy?scope=process", port: http}
    periodSeconds: 10
    timeoutSeconds: 5
    failureThreshold: 6
    # How long a node that has failed the probe may take to stop.
    terminationGracePeriodSeconds: 30
readiness:
  enabled: true
  probe:
    httpGet: {path: /-/ready, port: http}
    periodSeconds: 2
    timeoutSeconds: 3
    failureThreshold: 3

# These containers run in the pod of each node. For them, the volume storage-volume is the node's own one.
extraInitContainers: []
extraContainers: []
extraVolumes: []
extraVolumeMounts: []
# Objects or strings, which are evaluated as templates. These named templates of the Pushgateway's chart work, with the prefix
# "prometheus-pushgateway.":
#   fullname                                     the name of the service
#   name, chart, namespace, serviceAccountName   those of this chart and release
#   selectorLabels                               the labels of the HAProxy pods, to which clients connect
#   defaultLabels                                the labels of the release, and podLabels
extraManifests: []
# Only postStart. The chart needs preStop.
lifecycle: {}

# Pods that may push and scrape: allowAll, or customSelectors with a list of podSelector and namespaceSelector. Only nodes can
# reach the ports between the nodes. null creates no policy.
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

# Accept values with which Prometheus scrapes the pushed metrics from each pod, such as the annotation prometheus.io/scrape.
# Prometheus then stores each pushed series once for each pod.
allowDuplicateScrapes: false

# For the Prometheus Operator: creates one job "pushed" and one for the nodes, which the alerts need.
serviceMonitor:
  enabled: false
  namespace: ""
  # The label "job" of the nodes' metrics; by default quorumgate/NAMESPACE/NAME. It must begin with "quorumgate", and differ between releases,
  # so that a healthy release hides no alert of another one.
  nodesJob: ""
  # With this default, the chart takes the path from the flags.
  telemetryPath: /metrics
  interval: ""
  scrapeTimeout: ""
  # Which of webConfiguration.basicAuthUsers scrapes; by default the first in the alphabet. With access rules, it needs "scrape".
  basicAuthUser: ""
  # Or the secret with a user and a password, which webConfiguration.existingSecret needs. null scrapes without a password.
  basicAuth: {}
  bearerTokenFile: ""
  # With balancer.tls, these two apply only to the job "pushed".
  scheme: ""
  tlsConfig: {}
  additionalLabels: {}
  honorLabels: true
  metricRelabelings: []
  # Only for the job "pushed".
  relabelings: []

# The alerts, for the Prometheus Operator. The namespace and the labels are by default those of serviceMonitor.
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
