# Clients need a password to push, delete or read, but not for /-/ready and /-/healthy. Nodes apply a change within a minute or
# two, without a restart.
#
# To keep passwords out of this file, put a web configuration file of the Pushgateway into a secret, and name that instead:
#
#   kubectl create secret generic quorumgate-web --from-file=web-config.yaml
#
#   webConfiguration: {existingSecret: {name: quorumgate-web}}
#
# The monitors of examples/scrape.yaml use one of the users below. With existingSecret, they need serviceMonitor.basicAuth.
webConfiguration:
  basicAuthUsers:
    batch: change-me
