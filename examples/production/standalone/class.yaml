# In a cluster, a new installation has this setting. With it, the limit also counts failed logins.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: default, namespace: gatewright-system}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: default, namespace: gatewright-system}
spec:
  extensionFilters: {ordering: AsWritten}
