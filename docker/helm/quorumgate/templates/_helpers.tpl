{{- define "quorumgate.name" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 50 | trimSuffix "-" -}}
{{- else -}}
{{- $name := default .Chart.Name .Values.nameOverride -}}
{{- ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) | trunc 50 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "quorumgate.namespace" -}}
{{- default .Release.Namespace .Values.namespaceOverride -}}
{{- end -}}

{{/* The start of each object: its name is that of the nodes with a suffix, or without one. */}}
{{- define "quorumgate.metadata" -}}
{{- $root := index . 0 -}}
name: {{ include "quorumgate.name" $root }}{{ index . 1 }}
{{- with $root.Values.namespaceOverride }}
namespace: {{ . }}
{{- end }}
{{- end -}}

{{/* The only label that the StatefulSet selects by, which an upgrade cannot change. Releases in one namespace differ in it. */}}
{{- define "quorumgate.labels" -}}
app.kubernetes.io/name: {{ include "quorumgate.name" . }}
{{- end -}}

{{- define "quorumgate.balancerLabels" -}}
app.kubernetes.io/name: {{ include "quorumgate.name" . }}-balancer
{{- end -}}

{{/*
Takes the root and, optionally, labels that take precedence. Returns them with Helm's standard labels, for an object's metadata.
Not for selectors or volume claim templates, which are immutable, nor for pod templates, where a new chart version would restart the pods.
*/}}
{{- define "quorumgate.objectLabels" -}}
{{- $root := first . -}}
{{- $labels := include "quorumgate.labels" $root | fromYaml -}}
{{- $_ := set $labels "app.kubernetes.io/instance" $root.Release.Name -}}
{{- $_ := set $labels "app.kubernetes.io/managed-by" $root.Release.Service -}}
{{- $_ := set $labels "app.kubernetes.io/version" (include "quorumgate.labelValue" $root.Chart.AppVersion) -}}
{{- $_ := set $labels "helm.sh/chart" (include "quorumgate.labelValue" (print $root.Chart.Name "-" $root.Chart.Version)) -}}
{{- range $key, $value := rest . | first | default dict }}{{ $_ := set $labels $key $value }}{{ end -}}
{{- toYaml $labels -}}
{{- end -}}

{{- define "quorumgate.balancerObjectLabels" -}}
{{- include "quorumgate.objectLabels" (list . (include "quorumgate.balancerLabels" . | fromYaml)) -}}
{{- end -}}

{{/* Makes a version a valid label value. Tools such as Flux append "+" and a revision to it. */}}
{{- define "quorumgate.labelValue" -}}
{{- regexReplaceAll "[^A-Za-z0-9._-]" . "_" | trunc 63 | trimAll "._-" -}}
{{- end -}}

{{/*
Takes the root and the values of an image. CRI-O refuses a short name, so the two default names get their registries here. A default
in values.yaml would break the values that set only the registry, or only a repository that includes its registry.
scripts/release adds the annotation publishedImage to the chart of a release.
*/}}
{{- define "quorumgate.image" -}}
{{- $root := index . 0 -}}
{{- $image := index . 1 -}}
{{- $registry := default $image.registry ($root.Values.global).imageRegistry -}}
{{- $name := print $image.repository ":" ($image.tag | default $root.Chart.AppVersion) -}}
{{- if $registry -}}
  {{- $registry }}/{{ $name -}}
{{- else if eq $image.repository "haproxy" -}}
  docker.io/library/{{ $name -}}
{{- else if and $root.Chart.Annotations.publishedImage (regexMatch "^quorumgate:[0-9]+\\.[0-9]+\\.[0-9]+$" $name) -}}
  {{- $root.Chart.Annotations.publishedImage }}{{ trimPrefix "quorumgate" $name -}}
{{- else -}}
  {{- $name -}}
{{- end -}}
{{- end -}}

{{- define "quorumgate.pullSecrets" -}}
{{- with concat ((.Values.global).imagePullSecrets | default list) (.Values.imagePullSecrets | default list) }}
imagePullSecrets:
{{- range . }}
  - {{ ternary (dict "name" .) . (kindIs "string" .) | toJson }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "quorumgate.initialMembers" -}}
{{- $name := include "quorumgate.name" . -}}
{{- range $i := until (int .Values.replicaCount) -}}
{{- if $i }},{{ end }}{{ $name }}-{{ $i }}={{ $name }}-{{ $i }}.{{ $name }}-nodes:9191:9192
{{- end -}}
{{- end -}}

{{- define "quorumgate.endpoints" -}}
{{- $name := include "quorumgate.name" . -}}
{{- range $i := until (int .Values.replicaCount) -}}
{{- if $i }},{{ end }}{{ $name }}-{{ $i }}.{{ $name }}-nodes:9192
{{- end -}}
{{- end -}}

{{/* The account of the nodes. Generated certificates need one that other pods do not have. */}}
{{- define "quorumgate.serviceAccount" -}}
{{- if .Values.serviceAccount.name -}}
  {{- .Values.serviceAccount.name -}}
{{- else if or .Values.serviceAccount.create (include "quorumgate.generatesCertificates" .) -}}
  {{- include "quorumgate.name" . -}}
{{- end -}}
{{- end -}}

{{- define "quorumgate.webSecret" -}}
{{- $web := .Values.webConfiguration | default dict -}}
{{- if ($web.existingSecret).name -}}
  {{- $web.existingSecret.name -}}
{{- else if $web.basicAuthUsers -}}
  {{- include "quorumgate.name" . }}-users
{{- else if and (include "quorumgate.tlsToPods" .) (not (include "quorumgate.hasOwnWebConfig" .)) -}}
  {{- include "quorumgate.name" . }}-web-tls
{{- end -}}
{{- end -}}

{{/* Not empty if the nodes use a web configuration file that the chart does not write. */}}
{{- define "quorumgate.hasOwnWebConfig" -}}
{{- ((.Values.webConfiguration).existingSecret).name | default (include "quorumgate.flag" (list . "web.config.file")) -}}
{{- end -}}

{{/* The flags in extraArgs, as a JSON object from the name without dashes to the value. */}}
{{- define "quorumgate.flags" -}}
{{- $flags := dict -}}
{{- $waiting := "" -}}
{{- range .Values.extraArgs -}}
  {{- if hasPrefix "--" . -}}
    {{- $parts := splitn "=" 2 (trimPrefix "--" .) -}}
    {{- $_ := set $flags $parts._0 ($parts._1 | default "") -}}
    {{- $waiting = ternary "" $parts._0 (contains "=" .) -}}
  {{- else if $waiting -}}
    {{- $_ := set $flags $waiting . -}}
    {{- $waiting = "" -}}
  {{- end -}}
{{- end -}}
{{- toJson $flags -}}
{{- end -}}

{{/* Takes the root and the name of a flag. Returns its value from extraArgs, or else from extraVars. */}}
{{- define "quorumgate.flag" -}}
{{- $root := index . 0 -}}
{{- $variable := printf "QUORUMGATE_%s" (index . 1 | upper | replace "." "_" | replace "-" "_") -}}
{{- $value := "" -}}
{{- range $root.Values.extraVars -}}
  {{- if eq .name $variable }}{{ $value = .value | default "" }}{{ end -}}
{{- end -}}
{{- get (include "quorumgate.flags" $root | fromJson) (index . 1) | default $value -}}
{{- end -}}

{{/* The prefix of all paths, as the node derives it: empty, or with a leading slash and without a trailing one. */}}
{{- define "quorumgate.routePrefix" -}}
{{- $ofUrl := regexReplaceAll "^[^/:?#]*:[^/].*|^([^/:?#]*:)?(//[^/?#]*)?|[?#].*" (include "quorumgate.flag" (list . "web.external-url")) "" -}}
{{- with include "quorumgate.flag" (list . "web.route-prefix") | default $ofUrl | trimAll "/" }}/{{ . }}{{ end -}}
{{- end -}}

{{/* Takes the root, a probe from the values, and the path that it must check. The Pushgateway's chart has other paths and port names. */}}
{{- define "quorumgate.probe" -}}
{{- $probe := deepCopy (index . 1 | default dict) -}}
{{- if or $probe.tcpSocket $probe.exec $probe.grpc -}}
  {{- /* Helm has merged the default into it, and a probe may have only one check. */ -}}
  {{- $_ := unset $probe "httpGet" -}}
{{- else -}}
  {{- $_ := set $probe "httpGet" (merge ($probe.httpGet | default dict) (dict "port" "http")) -}}
{{- end -}}
{{- with $probe.httpGet | default $probe.tcpSocket -}}
  {{- if eq (toString .port) "metrics" }}{{ $_ := set . "port" "http" }}{{ end -}}
{{- end -}}
{{- if and $probe.httpGet (has (toString $probe.httpGet.port) (list "http" "9091")) -}}
  {{- $_ := set $probe.httpGet "path" (print (include "quorumgate.routePrefix" (index . 0)) (index . 2)) -}}
  {{- if include "quorumgate.tlsToPods" (index . 0) }}{{ $_ := set $probe.httpGet "scheme" "HTTPS" }}{{ end -}}
{{- end -}}
{{- toYaml $probe -}}
{{- end -}}

{{/* The affinity of the nodes. Two nodes on the same machine would fail together. A given affinity may leave too few machines for a hard rule. */}}
{{- define "quorumgate.affinity" -}}
{{- $affinity := deepCopy (.Values.affinity | default dict) -}}
{{- $apart := dict "topologyKey" .Values.podAntiAffinityTopologyKey "labelSelector" (dict "matchLabels" (include "quorumgate.labels" . | fromYaml)) -}}
{{- $rule := toString .Values.podAntiAffinity | replace "spread" "hard" -}}
{{- if or $affinity.podAntiAffinity (include "quorumgate.spreads" .) -}}
{{- else if and (eq $rule "hard") (not $affinity) -}}
  {{- $_ := set $affinity "podAntiAffinity" (dict "requiredDuringSchedulingIgnoredDuringExecution" (list $apart)) -}}
{{- else if has $rule (list "hard" "soft") -}}
  {{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $apart))) -}}
{{- end -}}
{{- with $affinity }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* Not empty if the chart spreads the nodes evenly. Unlike a hard affinity, that also works on a single machine. */}}
{{- define "quorumgate.spreads" -}}
{{- if and (eq (toString .Values.podAntiAffinity) "spread") (not (or .Values.affinity .Values.topologySpreadConstraints)) }}yes{{ end -}}
{{- end -}}

{{- define "quorumgate.spread" -}}
{{- if include "quorumgate.spreads" . -}}
- maxSkew: 1
  topologyKey: {{ .Values.podAntiAffinityTopologyKey }}
  whenUnsatisfiable: DoNotSchedule
  # Otherwise a tainted control plane counts as an empty machine, and no other machine may get a second node.
  nodeTaintsPolicy: Honor
  labelSelector:
    matchLabels:
      {{- include "quorumgate.labels" . | nindent 6 }}
{{- else -}}
{{- with .Values.topologySpreadConstraints }}{{ toYaml . }}{{ end -}}
{{- end -}}
{{- end -}}

{{/* The label "job" of the nodes' own metrics. The alerts take each such job for one cluster. */}}
{{- define "quorumgate.job" -}}
{{- .Values.serviceMonitor.nodesJob | default (printf "quorumgate/%s/%s" (include "quorumgate.namespace" .) (include "quorumgate.name" .)) -}}
{{- end -}}

{{/* Takes the root and the number of a pod. Returns "ready", "unready", or nothing if Helm sees no such pod. */}}
{{- define "quorumgate.podState" -}}
{{- $root := index . 0 -}}
{{- with lookup "v1" "Pod" (include "quorumgate.namespace" $root) (printf "%s-%d" (include "quorumgate.name" $root) (index . 1)) -}}
  {{- $state := "unready" -}}
  {{- range .status.conditions }}{{ if and (eq .type "Ready") (eq .status "True") }}{{ $state = "ready" }}{{ end }}{{ end -}}
  {{- $state -}}
{{- end -}}
{{- end -}}

{{/* The name of the volume with the data, and the beginning of the names of its claims. */}}
{{- define "quorumgate.dataVolume" -}}
{{- .Values.persistentVolume.claimTemplateName | default "data" -}}
{{- end -}}
