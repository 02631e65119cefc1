# In a cluster, a new installation has this class. With its defaults, the limit also counts failed logins.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
