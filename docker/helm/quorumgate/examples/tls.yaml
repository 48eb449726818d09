# Clients and Prometheus use TLS: https://quorumgate:9091. So does HAProxy, to the Quorumgate pods.
#
#   kubectl create secret tls quorumgate-tls --cert=tls.crt --key=tls.key
#
# The certificate must have the names under which clients reach the service. HAProxy uses a renewed one within two minutes.
balancer:
  tls:
    secretName: quorumgate-tls
