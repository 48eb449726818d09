{{/* Support for values that were written for the chart prometheus-pushgateway. */}}

{{/*
Describes the Pushgateway's --persistence.file, as a JSON object that is empty without that flag:
  file   the path at which a node finds it
  claim  the claim that holds it, if the values name one
  mount  where the chart mounts that claim, unless extraVolumeMounts does
*/}}
{{- define "quorumgate.takeover" -}}
{{- $takeover := dict -}}
{{- with $file := get (include "quorumgate.flags" . | fromJson) "persistence.file" -}}
  {{- /* A relative path begins at the working folder of the Pushgateway's image. */ -}}
  {{- $file = ternary $file (print "/pushgateway/" $file) (or (isAbs $file) (hasPrefix "$(" $file)) | clean -}}
  {{- $_ := set $takeover "file" $file -}}
  {{- $volume := $.Values.persistentVolume -}}
  {{- $folder := print (clean $volume.mountPath) "/" -}}
  {{- if and $volume.existingClaim (hasPrefix $folder $file) -}}
    {{- $mount := "/var/lib/pushgateway-claim" -}}
    {{- $takeover = dict "file" (printf "%s/%s" $mount (trimPrefix $folder $file)) "claim" $volume.existingClaim "mount" $mount -}}
  {{- end -}}
  {{- range $mount := $.Values.extraVolumeMounts -}}
    {{- range $.Values.extraVolumes -}}
      {{- if and .persistentVolumeClaim (eq .name $mount.name) (hasPrefix (print (clean $mount.mountPath) "/") $file) -}}
        {{- $takeover = dict "file" $file "claim" .persistentVolumeClaim.claimName -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toJson $takeover -}}
{{- end -}}

{{/* The arguments of a node, as JSON: extraArgs, with the path at which the node finds the Pushgateway's file. */}}
{{- define "quorumgate.arguments" -}}
{{- $file := (include "quorumgate.takeover" . | fromJson).file -}}
{{- $arguments := list "serve" -}}
{{- range .Values.extraArgs -}}
  {{- if and $file (hasPrefix "--persistence.file=" .) -}}
    {{- $arguments = append $arguments (print "--persistence.file=" $file) -}}
  {{- else -}}
    {{- $arguments = append $arguments (ternary $file . (and (not (empty $file)) (eq (last $arguments) "--persistence.file"))) -}}
  {{- end -}}
{{- end -}}
{{- toJson $arguments -}}
{{- end -}}

{{/* Takes the root and a list of volume mounts. Returns them with this chart's names for the volumes of the Pushgateway's chart. */}}
{{- define "quorumgate.mounts" -}}
{{- $root := index . 0 -}}
{{- $names := dict "storage-volume" (include "quorumgate.dataVolume" $root) "web-config" "web" -}}
{{- range $root.Values.extraVolumes }}{{ $_ := unset $names .name }}{{ end -}}
{{- $mounts := deepCopy (index . 1) -}}
{{- range $mounts }}{{ $_ := set . "name" (get $names .name | default .name) }}{{ end -}}
{{- toYaml $mounts -}}
{{- end -}}

{{/* Takes the root and a list of containers. Returns them with the mounts of quorumgate.mounts. */}}
{{- define "quorumgate.containers" -}}
{{- $root := index . 0 -}}
{{- $containers := deepCopy (index . 1) -}}
{{- range $containers -}}
  {{- if .volumeMounts }}{{ $_ := set . "volumeMounts" (include "quorumgate.mounts" (list $root .volumeMounts) | fromYamlArray) }}{{ end -}}
{{- end -}}
{{- toYaml $containers -}}
{{- end -}}

{{/*
Takes the root and a value, and evaluates the value as a template. It may use the named templates of the Pushgateway's chart. They
have other names here, because Helm shares such names between subcharts, and a parent chart may include both charts.
*/}}
{{- define "quorumgate.evaluate" -}}
{{- $value := index . 1 -}}
{{- $text := ternary $value (toYaml $value) (kindIs "string" $value) -}}
{{- $known := list "name" "fullname" "namespace" "chart" "serviceAccountName" "defaultLabels" "selectorLabels" -}}
{{- range regexFindAll `(include|template)\s+"prometheus-pushgateway\.[^"]*` $text -1 -}}
  {{- $name := regexReplaceAll `^[^.]*\.` . "" -}}
  {{- if not (has $name $known) -}}
    {{- fail (printf "the values use the template prometheus-pushgateway.%s; write its text instead, or use one of: %s" $name (join ", " $known)) -}}
  {{- end -}}
{{- end -}}
{{- tpl (regexReplaceAll `(include|template)(\s+)"prometheus-pushgateway\.` $text `${1}${2}"quorumgate.pushgateway.`) (index . 0) -}}
{{- end -}}

{{- define "quorumgate.pushgateway.name" }}{{ .Values.nameOverride | default .Chart.Name }}{{ end -}}
{{- define "quorumgate.pushgateway.fullname" }}{{ include "quorumgate.name" . }}{{ end -}}
{{- define "quorumgate.pushgateway.namespace" }}{{ include "quorumgate.namespace" . }}{{ end -}}
{{- define "quorumgate.pushgateway.chart" }}{{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}{{ end -}}

{{- define "quorumgate.pushgateway.serviceAccountName" -}}
{{- include "quorumgate.serviceAccount" . | default "default" -}}
{{- end -}}

{{/* Without app.kubernetes.io/name, because the services would select a pod with these labels. */}}
{{- define "quorumgate.pushgateway.defaultLabels" -}}
{{- $labels := dict "app.kubernetes.io/part-of" (include "quorumgate.name" .) "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/managed-by" .Release.Service -}}
{{- toYaml (merge (omit (.Values.podLabels | default dict) "app.kubernetes.io/name") $labels) -}}
{{- end -}}

{{/* The pods that clients connect to. */}}
{{- define "quorumgate.pushgateway.selectorLabels" }}{{ include "quorumgate.balancerLabels" . }}{{ end -}}
