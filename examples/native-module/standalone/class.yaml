# For standalone mode: native modules are off until the settings of the GatewayClass enable them.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, namespace: gatewright-system, name: default}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: default, namespace: gatewright-system}
spec:
  modules: {enabled: true}
