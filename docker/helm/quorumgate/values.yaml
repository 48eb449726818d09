# Values that also exist in the chart prometheus-pushgateway have the same meaning. README.md lists the exceptions.

# Number of nodes: 1, 3 or 5.
replicaCount: 3
# Set this once the cluster exists: a node with an empty volume then waits to be added. README.md explains how to add nodes and
# how to replace one that has lost its volume.
founded: false

nameOverride: ""
fullnameOverride: ""
namespaceOverride: ""
clusterDomain: cluster.local

global:
  imageRegistry: ""
  imagePullSecrets: []

# Build the image with: docker build -t quorumgate -f docker/Dockerfile .
image:
  registry: ""
  repository: quorumgate
  tag: latest
  pullPolicy: IfNotPresent
imagePullSecrets: []

# HAProxy receives the requests of clients and Prometheus. If a node fails during a request, HAProxy sends the request to another
# one.
balancer:
  # DaemonSet: one HAProxy on each machine, for its clients. Deployment: replicaCount of them, for a Kubernetes with hundreds of
  # machines. New connections may then go to a lost machine, until Kubernetes detects the loss after 40 seconds.
  kind: DaemonSet
  replicaCount: 2
  image:
    registry: ""
    repository: haproxy
    tag: "3.2"
    pullPolicy: IfNotPresent
  # A secret with tls.crt and tls.key, for TLS with clients.
  tls:
    secretName: ""
  # Like the same values for the nodes below.
  resources:
    requests: {cpu: 50m, memory: 64Mi}
    limits: {memory: 512Mi}
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# The service for clients, which leads to HAProxy.
service:
  type: ClusterIP
  port: 9091
  portName: http
  # nodePort: 32100
  appProtocol: ""
  clusterIP: ""
  ipDualStack:
    enabled: false
    ipFamilies: [IPv6, IPv4]
    ipFamilyPolicy: PreferDualStack
  loadBalancerIP: ""
  loadBalancerSourceRanges: []
serviceAnnotations: {}
serviceLabels: {}

# Flags of `quorumgate serve`, and environment variables, for each node.
extraArgs: []
extraVars: []

# Users of the HTTP port: basicAuthUsers: {NAME: PASSWORD}, or existingSecret: {name: NAME} with a file web-config.yaml.
webConfiguration: {}

# Certificates for connections between nodes and for operators: a secret with tls.crt, tls.key and ca.crt.
clusterTls:
  secretName: ""

# Java uses a quarter of the memory limit for its heap, unless extraVars sets QUORUMGATE_JAVA_OPTS.
resources:
  requests: {cpu: 250m, memory: 1Gi}
  limits: {memory: 2Gi}

persistentVolume:
  enabled: true
  size: 10Gi
  accessModes: [ReadWriteOnce]
  # storageClass: "-"
  annotations: {}
  mountPath: /data
  subPath: ""
persistentVolumeLabels: {}

# How long a stopping node may wait until the others are a majority without it. See "Updates" in README.md.
terminationGracePeriodSeconds: 86400

strategy:
  type: RollingUpdate
podDisruptionBudget:
  maxUnavailable: 1

# hard: never two nodes on one machine. soft: only if necessary. "": affinity decides.
podAntiAffinity: hard
podAntiAffinityTopologyKey: kubernetes.io/hostname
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

extraInitContainers: []
extraContainers: []
extraVolumes: []
extraVolumeMounts: []
extraManifests: []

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

# For the Prometheus Operator: creates the jobs "pushed" and "quorumgate", which the alerts in docker/monitoring need.
serviceMonitor:
  enabled: false
  namespace: ""
  telemetryPath: /metrics
  interval: ""
  scrapeTimeout: ""
  # scheme, basicAuth, bearerTokenFile, tlsConfig and relabelings of the job "pushed".
  scheme: ""
  basicAuth: {}
  bearerTokenFile: ""
  tlsConfig: {}
  additionalLabels: {}
  honorLabels: true
  metricRelabelings: []
  relabelings: []
