# OpenShift chooses the user and the group of each pod. null removes a default of the chart.
securityContext:
  runAsUser: null
  runAsGroup: null
  fsGroup: null
balancer:
  securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
