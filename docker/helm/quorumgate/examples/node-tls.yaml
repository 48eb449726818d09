# Nodes and operators need certificates to connect to nodes. One certificate is sufficient for all nodes if it has the names of
# all of them: quorumgate-0.quorumgate-nodes, quorumgate-1.quorumgate-nodes and so on.
#
#   kubectl create secret generic quorumgate-cluster-tls --from-file=tls.crt --from-file=tls.key --from-file=ca.crt
#
# A secret of cert-manager has the same three files. Give it the usages "server auth" and "client auth". Turn this on at the first
# installation, because a later change needs a stop of all nodes.
clusterTls:
  secretName: quorumgate-cluster-tls
