# Your own certificate for the Raft and admin ports, instead of a generated one. All pods share it, so it must list all their names:
# quorumgate-0.quorumgate-nodes, quorumgate-1.quorumgate-nodes and so on.
#
#   kubectl create secret generic quorumgate-cluster-tls --from-file=tls.crt --from-file=tls.key --from-file=ca.crt
#
# A cert-manager Secret has the same three keys. Give the certificate the usages "server auth" and "client auth". Set this value at
# the first installation, because a later switch requires stopping all pods.
clusterTls:
  secretName: quorumgate-cluster-tls
