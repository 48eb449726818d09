{{/* Refuses values that cannot work, all in one message. Each check below prints one line for each problem. */}}
{{- define "quorumgate.check" -}}
{{- $problems := list -}}
{{- range list "misplaced" "image" "memory" "flags" "volumes" "takeover" "badDay" "updates" "pods" "network" "tls" "scrapes" "installed" "installedTls" -}}
  {{- range include (print "quorumgate.check." .) $ | splitList "\n" -}}
    {{- with trim . }}{{ $problems = append $problems . }}{{ end -}}
  {{- end -}}
{{- end -}}
{{- if eq (len $problems) 1 -}}
  {{- fail (first $problems) -}}
{{- else if $problems -}}
  {{- fail (printf "the values have %d problems:\n- %s" (len $problems) (join "\n- " $problems)) -}}
{{- end -}}
{{- end -}}

{{/* Keys that values files often have, although the Pushgateway's chart ignores them. The schema allows them for this message. */}}
{{- define "quorumgate.misplacedKeys" -}}
prometheus-pushgateway: move its contents to the top level
pushgateway: move its contents to the top level
replicas: write replicaCount
persistence: write persistentVolume
extraEnv: write extraVars
env: write extraVars
podSecurityContext: write securityContext
rbac: remove it, because the chart creates the only Role that it needs
service.annotations: write serviceAnnotations
service.labels: write serviceLabels
service.servicePort: write service.port
serviceAccount.annotations: create the account in extraManifests, and set serviceAccount.name
serviceMonitor.labels: write serviceMonitor.additionalLabels
serviceMonitor.selector: write serviceMonitor.additionalLabels
ingress.ingressClassName: write ingress.className
persistentVolume.storageClassName: write persistentVolume.storageClass
networkPolicy.enabled: 'write networkPolicy.allowAll or networkPolicy.customSelectors, or "networkPolicy: null" for no policy'
{{- end -}}

{{- define "quorumgate.check.misplaced" }}
{{- range $key, $remedy := include "quorumgate.misplacedKeys" . | fromYaml }}
  {{- $value := $.Values }}
  {{- range splitList "." $key }}{{ $value = get ($value | default dict) . }}{{ end }}
  {{- if $value }}
    {{ $key }} is not a value of this chart; {{ $remedy }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorumgate.check.image" }}
{{- $image := .Values.image }}
{{- if and (contains "pushgateway" (base $image.repository)) (not (contains "quorumgate" (base $image.repository))) }}
  image.repository names a Pushgateway image; build the Quorumgate image (docker build -t quorumgate -f docker/Dockerfile .) and use it instead
{{- else if regexMatch `^quorumgate:v1\.[0-9]+\.[0-9]+$` (include "quorumgate.image" (list . $image)) }}
  image.tag {{ $image.tag }} is a Pushgateway version; set image.registry and image.tag to your Quorumgate image
{{- end }}
{{- end }}

{{- define "quorumgate.check.memory" }}
{{- $limit := ((.Values.resources).limits).memory }}
{{- $floor := include "quorumgate.memoryFloor" . }}
{{- if not (kindIs "invalid" $limit) }}
  {{- $bytes := include "quorumgate.number" (list "resources.limits.memory" $limit) | float64 }}
  {{- if lt $bytes (include "quorumgate.number" (list "" $floor) | float64) }}
    resources.limits.memory is {{ toJson $limit | trimAll `"` }}, but Quorumgate needs at least {{ $floor }}; raise it, or remove it to get the default
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorumgate.check.flags" }}
{{- $flags := include "quorumgate.flags" . | fromJson }}
{{- if hasKey $flags "metric.timetolive" }}
  {{- $time := get $flags "metric.timetolive" | default "0" }}
  {{- if regexMatch "[1-9]" $time }}
    extraArgs: a rule replaces --metric.timetolive. Remove the flag, and set this value, which the chart passes as --rules.file: rules: "rules: [{match: '{}', expire_after: {{ $time }}, keep_push_time: 0s}]"
  {{- else }}
    extraArgs: remove --metric.timetolive; groups do not expire unless a rule has expire_after
  {{- end }}
{{- end }}
{{- range .Values.extraArgs }}
  {{- if regexMatch `^--[^=\s]+\s` . }}
    extraArgs: '{{ . }}' is a single argument; write {{ regexReplaceAll `^(\S+)\s+` . "${1}=" }}
  {{- end }}
{{- end }}
{{- if and (hasKey $flags "web.listen-address") (not (has (get $flags "web.listen-address") (list ":9091" "0.0.0.0:9091" "[::]:9091"))) }}
  extraArgs: --web.listen-address cannot be changed; remove it, and set service.port to the port for clients
{{- end }}
{{- if include "quorumgate.flag" (list . "otlp.grpc-listen-address") }}
  the chart sets --otlp.grpc-listen-address; remove it from extraArgs or extraVars. Clients use service.port for both gRPC and HTTP
{{- end }}
{{- if not (regexMatch "^[A-Za-z0-9._~/-]*$" (include "quorumgate.routePrefix" .)) }}
  extraArgs: HAProxy needs the route prefix for its health checks; write --web.route-prefix with letters, digits and ._~/- only
{{- end }}
{{- end }}

{{- define "quorumgate.check.volumes" }}
{{- $volume := .Values.persistentVolume }}
{{- if not $volume.enabled }}
  persistentVolume.enabled must be true, because a member that has lost its data cannot rejoin the cluster by itself
{{- end }}
{{- if $volume.emptyDir }}
  persistentVolume.emptyDir is not supported, because each pod needs a persistent volume; remove it
{{- end }}
{{- $taken := list (include "quorumgate.dataVolume" .) }}
{{- if include "quorumgate.webSecret" . }}{{ $taken = append $taken "web" }}{{ end }}
{{- if include "quorumgate.certificateSecret" . }}{{ $taken = append $taken "cluster-tls" }}{{ end }}
{{- range .Values.extraVolumes }}
  {{- if has .name $taken }}
    extraVolumes: the chart has a volume named {{ .name }}; rename your volume and its mounts
  {{- end }}
{{- end }}
{{- range .Values.extraVolumeMounts }}
  {{- if eq (clean .mountPath) (clean $volume.mountPath) }}
    extraVolumeMounts: the data volume is already mounted at {{ .mountPath }}; set persistentVolume.mountPath to another directory
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorumgate.check.takeover" }}
{{- $volume := .Values.persistentVolume }}
{{- $takeover := include "quorumgate.takeover" . | fromJson }}
{{- if and $volume.existingClaim (not $takeover.mount) }}
  persistentVolume.existingClaim is only used to read the Pushgateway's persistence file, because each pod has its own PVC; remove it, or add --persistence.file={{ clean $volume.mountPath }}/FILE to extraArgs
{{- end }}
{{- if and $takeover.claim (gt (int .Values.replicaCount) 1) }}
  {{- $modes := ((lookup "v1" "PersistentVolumeClaim" (include "quorumgate.namespace" .) $takeover.claim).spec).accessModes | default $volume.accessModes }}
  {{- if not (or (has "ReadWriteMany" $modes) (has "ReadOnlyMany" $modes)) }}
    only one Kubernetes node can mount the PVC {{ $takeover.claim }} with the Pushgateway's persistence file. Set replicaCount to 1, and scale up after the pod has read the file. Or remove {{ ternary "persistentVolume.existingClaim" "that volume from extraVolumes" (hasKey $takeover "mount") }} and --persistence.file, and run 'quorumgate import http://PUSHGATEWAY:9091' while the Pushgateway is running
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorumgate.check.badDay" }}
{{- $name := include "quorumgate.name" . }}
{{- $backup := .Values.backup | default dict }}
{{- if and $backup.restoreFrom (not (or $backup.existingClaim (isAbs $backup.restoreFrom))) }}
  backup.restoreFrom names a file on backup.existingClaim; set that too, or write an absolute path
{{- end }}
{{- if contains "://" ($backup.restoreFrom | default "") }}
  backup.restoreFrom must be a file path, not a URL; "Backups without shared storage" in docs/reference/kubernetes.md shows how to download a backup
{{- else if isAbs ($backup.restoreFrom | default "") }}
  {{- $isMounted := and $backup.existingClaim (hasPrefix "/backups/" $backup.restoreFrom) }}
  {{- range append (.Values.extraVolumeMounts | default list) .Values.persistentVolume }}
    {{- $isMounted = or $isMounted (hasPrefix (clean .mountPath) $backup.restoreFrom) }}
  {{- end }}
  {{- if not $isMounted }}
    backup.restoreFrom is not on a mounted volume; add its directory to extraVolumeMounts
  {{- end }}
{{- end }}
{{- if and (not $backup.existingClaim) (or (ne "6h" ($backup.interval | default "6h")) (ne 28 (int ($backup.keep | default 28)))) }}
  backup.interval and backup.keep need backup.existingClaim; without it, no backups are taken
{{- end }}
{{- if and $backup.existingClaim (gt (int .Values.replicaCount) 1) }}
  {{- with ((lookup "v1" "PersistentVolumeClaim" (include "quorumgate.namespace" .) $backup.existingClaim).spec).accessModes }}
    {{- if not (has "ReadWriteMany" .) }}
      backup.existingClaim needs the access mode ReadWriteMany, because all pods mount it; "Backups without shared storage" in docs/reference/kubernetes.md describes an alternative
    {{- end }}
  {{- end }}
{{- end }}
{{- range compact (.Values.maintenance | default list) }}
  {{- if not (regexMatch (printf "^%s-[0-%d]$" (regexQuoteMeta $name) (sub (int $.Values.replicaCount) 1)) .) }}
    maintenance: '{{ . }}' is not a pod of this release; write a name such as {{ $name }}-0
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorumgate.check.updates" }}
{{- if eq (toString (.Values.strategy).type) "Recreate" }}
  strategy.type Recreate would stop all pods at once; use RollingUpdate or OnDelete
{{- end }}
{{- if (.Values.lifecycle).preStop }}
  lifecycle cannot be changed for preStop, which makes a pod wait until the others have quorum without it; remove lifecycle.preStop
{{- end }}
{{- $nodes := int .Values.replicaCount }}
{{- $majority := add1 (div $nodes 2) }}
{{- with .Values.podDisruptionBudget }}
  {{- if .minAvailable }}
    {{- if lt (include "quorumgate.pods" (list .minAvailable $nodes) | int) $majority }}
      podDisruptionBudget.minAvailable must be {{ $majority }} or more, to keep quorum with {{ $nodes }} replicas
    {{- end }}
  {{- else if gt (include "quorumgate.pods" (list .maxUnavailable $nodes) | int) (max 1 (sub $nodes $majority)) }}
    podDisruptionBudget.maxUnavailable must be {{ max 1 (sub $nodes $majority) }} or less, to keep quorum with {{ $nodes }} replicas
  {{- end }}
{{- end }}
{{- end }}

{{/* Takes a number or a percentage of pods, and the number of all pods. Rounds up, as Kubernetes does. */}}
{{- define "quorumgate.pods" -}}
{{- $text := index . 0 | toString -}}
{{- ternary (div (add 99 (mul (trimSuffix "%" $text | int) (index . 1))) 100) (int $text) (hasSuffix "%" $text) -}}
{{- end -}}

{{- define "quorumgate.check.pods" }}
{{- $name := include "quorumgate.name" . }}
{{- range $key := list "podLabels" "serviceLabels" }}
  {{- if ne $name (get (get $.Values $key | default dict) "app.kubernetes.io/name" | default $name) }}
    {{ $key }}: the chart selects by app.kubernetes.io/name; remove that label, or set fullnameOverride to its value
  {{- end }}
{{- end }}
{{- if ne "gateway" (get (.Values.serviceLabels | default dict) "app.kubernetes.io/component" | default "gateway") }}
  serviceLabels: the chart selects by app.kubernetes.io/component; remove that label
{{- end }}
{{- $labels := merge (include "quorumgate.labels" . | fromYaml) (.Values.podLabels | default dict) }}
{{- range $key, $selectors := dict "affinity.podAntiAffinity" (.Values.affinity).podAntiAffinity "topologySpreadConstraints" .Values.topologySpreadConstraints }}
  {{- range regexFindAll `"[^"]*pushgateway[^"]*"` (toJson $selectors) -1 | uniq }}
    {{- if not (has (trimAll `"` .) (values $labels)) }}
      {{ $key }} selects pods by {{ . }}, so it would not spread the Quorumgate pods; select them by "app.kubernetes.io/name: {{ $name }}"
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorumgate.check.network" }}
{{- if not (has (.Values.service.targetPort | default 9091 | toString) (list "9091" "http" "metrics")) }}
  service.targetPort cannot be changed, because the Service routes to HAProxy, not to a sidecar; remove it. Use webConfiguration for basic auth and balancer.tls for TLS. Any other proxy must run in front of the Service
{{- end }}
{{- range $key := list "liveness" "readiness" }}
  {{- if and (eq "HTTPS" ((((get $.Values $key).probe).httpGet).scheme | toString)) (not (include "quorumgate.tlsToPods" $)) }}
    {{ $key }}.probe.httpGet.scheme must be HTTP, because HAProxy connects to the pods without TLS; remove tls_server_config from the web configuration, and set balancer.tls.secretName
  {{- end }}
{{- end }}
{{- with .Values.networkPolicy }}
  {{- if not (or .allowAll .customSelectors) }}
    networkPolicy needs allowAll or customSelectors; to create no policy, set networkPolicy to null
  {{- end }}
{{- end }}
{{- end }}

{{/* All nodes and HAProxies serve the same pushed metrics, so Prometheus must scrape only one of them. */}}
{{- define "quorumgate.check.scrapes" }}
{{- $monitor := .Values.serviceMonitor }}
{{- $pod := .Values.podAnnotations | default dict }}
{{- $service := .Values.serviceAnnotations | default dict }}
{{- $remedy := `remove it, and set serviceMonitor.enabled or use the scrape jobs in docs/kubernetes.md. "allowDuplicateScrapes: true" turns this check off` }}
{{- if not .Values.allowDuplicateScrapes }}
  {{- if and (gt (int .Values.replicaCount) 1) (eq "true" (get $pod "prometheus.io/scrape" | toString)) (eq "9091" (get $pod "prometheus.io/port" | default 9091 | toString)) }}
    podAnnotations: with prometheus.io/scrape, Prometheus stores each pushed series once for each pod; {{ $remedy }}
  {{- end }}
  {{- if eq "true" (get $service "prometheus.io/scrape" | toString) }}
    serviceAnnotations: with prometheus.io/scrape, Prometheus stores each pushed series once for each HAProxy; {{ $remedy }}
  {{- end }}
  {{- range ternary $monitor.relabelings list (not (empty $monitor.enabled)) }}
    {{- $source := regexFind "__meta_kubernetes_(pod_(name|ip|uid|node_name|host_ip)|endpoint(slice)?_[a-z_]*(node_name|hostname|target_name))\\b" (toJson .sourceLabels) }}
    {{- if and $source (eq "replace" (.action | default "replace" | lower)) }}
      serviceMonitor.relabelings: with a label from {{ $source }}, Prometheus stores each pushed series once for each HAProxy; remove that entry
    {{- end }}
  {{- end }}
  {{- range .Values.extraManifests }}
    {{- $text := ternary . (toYaml .) (kindIs "string" .) }}
    {{- if and (regexMatch "(?m)^kind: (Service|Pod)Monitor" $text) (contains "prometheus-pushgateway.selectorLabels" $text) }}
      extraManifests: a monitor cannot find the pushed metrics by prometheus-pushgateway.selectorLabels; remove it, and set serviceMonitor.enabled
    {{- end }}
  {{- end }}
{{- end }}
{{- if $monitor.enabled }}
  {{- $users := (.Values.webConfiguration).basicAuthUsers | default dict }}
  {{- if and $monitor.basicAuthUser (not (hasKey $users $monitor.basicAuthUser)) }}
    serviceMonitor.basicAuthUser must be one of webConfiguration.basicAuthUsers
  {{- end }}
{{- end }}
{{- end }}

{{/* Compares the values with the objects in Kubernetes. "helm template" sees none. */}}
{{- define "quorumgate.check.installed" }}
{{- $name := include "quorumgate.name" . }}
{{- $namespace := include "quorumgate.namespace" . }}
{{- $set := lookup "apps/v1" "StatefulSet" $namespace $name }}
{{- if not $set }}
  {{- include "quorumgate.check.firstInstallation" . }}
{{- else if ne $set.spec.serviceName (print $name "-nodes") }}
  the StatefulSet {{ $name }} belongs to another chart, and Kubernetes cannot convert it; uninstall that release first (its PVCs are kept)
{{- else }}
  {{- /* A node that was removed from its cluster stops, so a ready one is a member. */}}
  {{- range untilStep (int .Values.replicaCount) (int $set.spec.replicas) 1 }}
    {{- if eq "ready" (include "quorumgate.podState" (list $ .)) }}
      replicaCount was {{ $set.spec.replicas }}, and {{ $name }}-{{ . }} is still a member; first run: kubectl exec -n {{ $namespace }} {{ $name }}-0 -- quorumgate member remove {{ $name }}-{{ . }}
    {{- end }}
  {{- end }}
  {{- /* "helm upgrade" without the values file would otherwise remove the passwords. */}}
  {{- $hasWebConfig := or (.Values.webConfiguration).basicAuthUsers (include "quorumgate.hasOwnWebConfig" .) }}
  {{- $pod := toJson $set.spec.template.spec }}
  {{- $hadWebConfig := and (contains "/etc/quorumgate/web/web-config" $pod) (not (contains (print $name "-web-tls" | quote) $pod)) }}
  {{- if and $hadWebConfig (not $hasWebConfig) (not (.Values.webConfiguration).allowAnonymous) }}
    the release has a webConfiguration, but these values have none, so clients would need no password; pass your values file, or set webConfiguration.allowAnonymous=true
  {{- end }}
  {{- $size := (first $set.spec.volumeClaimTemplates).spec.resources.requests.storage }}
  {{- if ne (include "quorumgate.number" (list "" $size) | float64) (include "quorumgate.number" (list "persistentVolume.size" .Values.persistentVolume.size) | float64) }}
    persistentVolume.size was {{ $size }}, and Kubernetes cannot change it in a StatefulSet; see "Expand the volumes" in docs/reference/kubernetes.md
  {{- end }}
{{- end }}
{{- end }}

{{- define "quorumgate.check.firstInstallation" }}
{{- $name := include "quorumgate.name" . }}
{{- $namespace := include "quorumgate.namespace" . }}
{{- $takeover := include "quorumgate.takeover" . | fromJson }}
{{- if $takeover }}
  {{- $claims := (lookup "v1" "PersistentVolumeClaim" $namespace "").items }}
  {{- $ownPrefix := printf "%s-%s-" (include "quorumgate.dataVolume" .) $name }}
  {{- $isTaken := not (empty $takeover.claim) }}
  {{- $old := list }}
  {{- range $claims }}
    {{- $labels := .metadata.labels | default dict }}
    {{- $annotations := .metadata.annotations | default dict }}
    {{- if hasPrefix $ownPrefix .metadata.name }}
      {{- $isTaken = true }}
    {{- else if hasPrefix "prometheus-pushgateway" (get $labels "helm.sh/chart" | default (get $labels "chart")) }}
      {{- $old = append $old .metadata.name }}
      {{- if and (eq (get $annotations "meta.helm.sh/release-name") $.Release.Name) (ne (get $annotations "helm.sh/resource-policy") "keep") }}
        Helm would delete the PVC {{ .metadata.name }} with the Pushgateway's persistence file; first run: kubectl annotate -n {{ $namespace }} pvc {{ .metadata.name }} helm.sh/resource-policy=keep
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if and $old (not $isTaken) }}
    the cluster would start without the Pushgateway's data; set persistentVolume.existingClaim to its PVC ({{ join " or " $old }}), or remove --persistence.file from extraArgs; see "Migrate the data" in docs/reference/kubernetes.md
  {{- end }}
{{- end }}
{{- /* The Pushgateway's chart creates the account by default. Each namespace has the account "default", unless Helm sees no objects. */}}
{{- with $account := and (not .Values.serviceAccount.create) .Values.serviceAccount.name }}
  {{- $found := lookup "v1" "ServiceAccount" $namespace $account }}
  {{- $isMissing := and (not $found) (lookup "v1" "ServiceAccount" $namespace "default") }}
  {{- $isReplaced := eq $.Release.Name (get (($found.metadata).annotations | default dict) "meta.helm.sh/release-name") }}
  {{- if and (or $isMissing $isReplaced) $.Chart.IsRoot (not (contains "ServiceAccount" (toJson $.Values.extraManifests))) }}
    the service account {{ $account }} would not exist; set serviceAccount.create to true
  {{- end }}
{{- end }}
{{- end }}
