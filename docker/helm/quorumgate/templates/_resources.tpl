{{/* The lowest memory limit that the chart accepts. It leaves 51 MiB for the heap. */}}
{{- define "quorumgate.memoryFloor" -}}256Mi{{- end -}}

{{/* The defaults in values.yaml. Helm merges them into the values, so a template can recognize them only by comparing. */}}
{{- define "quorumgate.defaultResources" -}}
resources: {requests: {cpu: 250m, memory: 512Mi}, limits: {memory: 1024Mi}}
balancer.resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 512Mi}}
{{- end -}}

{{/* Takes the name of a value and its Kubernetes quantity, such as 0.5Gi, 500M, 5e8 or 100m. Returns a plain number. */}}
{{- define "quorumgate.number" -}}
{{- $text := index . 1 | toString | trim -}}
{{- $digits := regexFind "^[+]?([0-9]+[.]?[0-9]*|[.][0-9]+)([eE][+-]?[0-9]+$)?" $text -}}
{{- $units := dict "" 1 "n" 1e-9 "u" 1e-6 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 -}}
{{- $size := 1 -}}
{{- range list "Ki" "Mi" "Gi" "Ti" "Pi" "Ei" -}}
  {{- $size = mul $size 1024 -}}
  {{- $_ := set $units . $size -}}
{{- end -}}
{{- $unit := trimPrefix $digits $text -}}
{{- if not (and $digits (hasKey $units $unit)) -}}
  {{- fail (printf "%s: '%s' is not a quantity that Kubernetes accepts; use a value such as 1Gi, 512Mi or 250m" (index . 0) $text) -}}
{{- end -}}
{{- mulf $digits (get $units $unit) -}}
{{- end -}}

{{/*
Takes the name of a value and its resources. Kubernetes refuses a request above its limit, so a default request is lowered to the
given limit, and a default limit is raised to the given request.
*/}}
{{- define "quorumgate.resources" -}}
{{- $name := index . 0 -}}
{{- $resources := deepCopy (index . 1 | default dict) -}}
{{- $defaults := get (include "quorumgate.defaultResources" . | fromYaml) $name -}}
{{- range $kind, $limit := $resources.limits -}}
  {{- $request := get ($resources.requests | default dict) $kind -}}
  {{- if and $request (not (kindIs "invalid" $limit)) -}}
    {{- $requested := include "quorumgate.number" (list (printf "%s.requests.%s" $name $kind) $request) | float64 -}}
    {{- $allowed := include "quorumgate.number" (list (printf "%s.limits.%s" $name $kind) $limit) | float64 -}}
    {{- if le $requested $allowed -}}
    {{- else if eq (toString $request) (get $defaults.requests $kind) -}}
      {{- $_ := set $resources.requests $kind $limit -}}
    {{- else if eq (toString $limit) (get $defaults.limits $kind) -}}
      {{- $_ := set $resources.limits $kind $request -}}
    {{- else -}}
      {{- fail (printf "%s.requests.%s (%v) exceeds %s.limits.%s (%v); lower the request or raise the limit" $name $kind $request $name $kind $limit) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}

{{/* The resources of a node. A chosen heap may need more than the default limit, so it gets 2Gi. Options from elsewhere may choose one. */}}
{{- define "quorumgate.nodeResources" -}}
{{- $resources := deepCopy (.Values.resources | default dict) -}}
{{- $default := (include "quorumgate.defaultResources" . | fromYaml).resources.limits.memory -}}
{{- $chosen := regexMatch `-Xm[sx]|HeapSize|MaxRAM|RAMPercentage|JAVA\w*OPT\w*","valueFrom"` (toJson .Values.extraVars) -}}
{{- if and $chosen (eq (toString ($resources.limits).memory) $default) -}}
  {{- $requested := include "quorumgate.number" (list "resources.requests.memory" (($resources.requests).memory | default 0)) | float64 -}}
  {{- if le $requested 2147483648.0 -}}
    {{- $_ := set $resources.limits "memory" "2Gi" -}}
  {{- end -}}
{{- end -}}
{{- include "quorumgate.resources" (list "resources" $resources) -}}
{{- end -}}
