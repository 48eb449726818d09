# Mutual TLS between members and for the CLI. All pods share one certificate, which must list all their names:
# quorumgate-0.quorumgate-nodes, quorumgate-1.quorumgate-nodes and so on.
#
#   kubectl create secret generic quorumgate-cluster-tls --from-file=tls.crt --from-file=tls.key --from-file=ca.crt
#
# A cert-manager Secret has the same three keys. Give the certificate the usages "server auth" and "client auth". Enable TLS at
# the first installation, because changing it later requires stopping all pods.
clusterTls:
  secretName: quorumgate-cluster-tls
