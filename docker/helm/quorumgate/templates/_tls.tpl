{{/*
Where the certificates for the Raft and admin ports come from:
  generated  the pods create them; see certificates.yaml
  secret     clusterTls.secretName
  flags      extraArgs or extraVars name their files
  none       the ports are plaintext
*/}}
{{- define "quorumgate.certificates" -}}
{{- $flags := include "quorumgate.flags" . | fromJson -}}
{{- $insecure := ternary (get $flags "cluster.insecure" | default "true") (include "quorumgate.flag" (list . "cluster.insecure")) (hasKey $flags "cluster.insecure") -}}
{{- if (.Values.clusterTls).secretName -}}
  secret
{{- else if include "quorumgate.namesCertificate" (list .Values.extraArgs .Values.extraVars) -}}
  flags
{{- else if or (.Values.clusterTls).insecure (eq (lower $insecure) "true") -}}
  none
{{- else -}}
  generated
{{- end -}}
{{- end -}}

{{/* Not empty if the given arguments and variables turn on TLS between the nodes. */}}
{{- define "quorumgate.namesCertificate" -}}
{{- regexFind `"(--cluster\.tls-(dir|cert-file)|QUORUMGATE_CLUSTER_TLS_(DIR|CERT_FILE))` (toJson .) -}}
{{- end -}}

{{- define "quorumgate.generatesCertificates" -}}
{{- if eq (include "quorumgate.certificates" .) "generated" }}yes{{ end -}}
{{- end -}}

{{/* The Secret with ca.crt, tls.crt and tls.key, if the chart knows one. */}}
{{- define "quorumgate.certificateSecret" -}}
{{- if include "quorumgate.generatesCertificates" . -}}
  {{- include "quorumgate.name" . }}-certificates
{{- else -}}
  {{- (.Values.clusterTls).secretName | default "" -}}
{{- end -}}
{{- end -}}

{{/* If Kubernetes rejects a switch to other certificates, the running pods still need these objects. */}}
{{- define "quorumgate.pruneLast" -}}
annotations: {argocd.argoproj.io/sync-options: PruneLast=true}
{{- end -}}

{{/* A name in the certificate that the pods share. */}}
{{- define "quorumgate.certificateName" -}}
{{- printf "%[1]s-0.%[1]s-nodes" (include "quorumgate.name" .) -}}
{{- end -}}

{{/* Not empty if the nodes serve HTTP and gRPC over TLS, with the certificate of their other ports. */}}
{{- define "quorumgate.tlsToPods" -}}
{{- $tls := .Values.balancer.tls -}}
{{- if and $tls.secretName (include "quorumgate.certificateSecret" .) (ne (toString $tls.toPods) "false") }}yes{{ end -}}
{{- end -}}

{{- define "quorumgate.tlsServerConfig" -}}
tls_server_config: {cert_file: /etc/quorumgate/cluster-tls/tls.crt, key_file: /etc/quorumgate/cluster-tls/tls.key}
{{- end -}}

{{- define "quorumgate.check.tls" }}
{{- $source := include "quorumgate.certificates" . }}
{{- $tls := .Values.balancer.tls }}
{{- if and (.Values.clusterTls).insecure (ne $source "none") }}
  clusterTls.insecure contradicts the certificates in {{ ternary "clusterTls.secretName" "extraArgs or extraVars" (eq $source "secret") }}; remove one of them
{{- end }}
{{- if and (eq $source "generated") (eq (include "quorumgate.serviceAccount" .) "default") }}
  serviceAccount.name: with the account "default", other pods could read the key of the cluster; remove the name, or set clusterTls.secretName
{{- end }}
{{- if and (eq $source "generated") .Values.automountServiceAccountToken (or .Values.extraContainers .Values.extraInitContainers) }}
  automountServiceAccountToken: with the token, your extra containers could read the key of the cluster; set it to false, or set clusterTls.secretName
{{- end }}
{{- if and (eq $source "generated") (regexMatch `^v?0\.[0-6]\.` (toString .Values.image.tag)) }}
  image.tag {{ .Values.image.tag }} cannot generate certificates; set it to 0.7.0 or newer
{{- end }}
{{- if and $tls.toPods (not (include "quorumgate.tlsToPods" .)) }}
  balancer.tls.toPods needs balancer.tls.secretName, and generated certificates or clusterTls.secretName
{{- end }}
{{- if and $tls.secretName (kindIs "invalid" $tls.toPods) (ne $source "none") }}
  {{- if eq $source "flags" }}
    balancer.tls: HAProxy needs the CA of the pods; name their certificates in clusterTls.secretName instead of flags, or set balancer.tls.toPods=false for plaintext from HAProxy to the pods
  {{- else if include "quorumgate.hasOwnWebConfig" . }}
    balancer.tls: HAProxy also uses TLS to the pods. Add the line "{{ include "quorumgate.tlsServerConfig" . }}" to your web configuration file, and set balancer.tls.toPods=true. Or set it to false for plaintext from HAProxy to the pods
  {{- end }}
{{- end }}
{{- end }}

{{/*
A pod cannot reach pods with other certificates or none, so a rolling update between them would split the cluster. "helm template"
sees no objects. There, the selectors of generated certificates make Kubernetes reject the change.
*/}}
{{- define "quorumgate.check.installedTls" }}
{{- $name := include "quorumgate.name" . }}
{{- $namespace := include "quorumgate.namespace" . }}
{{- $wanted := include "quorumgate.certificates" . | replace "secret" "own" | replace "flags" "own" }}
{{- $pod := ((lookup "apps/v1" "StatefulSet" $namespace $name).spec).template }}
{{- range until 5 }}
  {{- /* Pods can outlive their StatefulSet. */}}
  {{- if not $pod }}{{ $pod = lookup "v1" "Pod" $namespace (printf "%s-%d" $name .) }}{{ end }}
{{- end }}
{{- $installed := $wanted }}
{{- range ($pod.spec).containers }}
  {{- if eq .name "quorumgate" }}
    {{- $installed = ternary "own" "none" (not (empty (include "quorumgate.namesCertificate" (list .args .env)))) }}
    {{- if hasKey $pod.metadata.labels "quorumgate.dev/certificates" }}{{ $installed = "generated" }}{{ end }}
  {{- end }}
{{- end }}
{{- $balancer := lookup "apps/v1" .Values.balancer.kind $namespace (print $name "-balancer") }}
{{- $stop := printf "kubectl delete -n %s --cascade=foreground --ignore-not-found statefulset/%s %s/%[2]s-balancer" $namespace $name (lower .Values.balancer.kind) }}
{{- if ne $installed $wanted }}
  {{- $words := dict "none" "no certificates" "own" "your own certificates" "generated" "generated certificates" }}
  {{- $keep := dict "none" "set clusterTls.insecure=true" "own" "set clusterTls.secretName as before" "generated" "remove the clusterTls values" }}
  the running pods have {{ get $words $installed }}, and pods with {{ get $words $wanted }} could not reach them. Nothing was changed. For a rolling upgrade that keeps {{ ternary "the Raft and admin ports open" "the certificates" (eq $installed "none") }}, {{ get $keep $installed }}. To switch, stop the cluster, which keeps its data, and then repeat this command: {{ $stop }}
{{- else if $balancer }}
  {{- $variables := toJson (first $balancer.spec.template.spec.containers).env }}
  {{- if ne (hasKey $balancer.spec.selector "matchExpressions") (eq $wanted "generated") }}
    HAProxy must be stopped too when the certificates change; first run: {{ $stop }}
  {{- else if and (include "quorumgate.tlsToPods" .) (not .Values.balancer.tls.toPods) (contains `"BALANCER_CERTIFICATE"` $variables) (not (contains `"NODES_CA"` $variables)) }}
    HAProxy would start to use TLS to the pods. Follow "Client TLS" in docs/reference/kubernetes.md, so that no push fails, or set balancer.tls.toPods=false
  {{- end }}
{{- end }}
{{- end }}
