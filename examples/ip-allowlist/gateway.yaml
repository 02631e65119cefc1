apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: gatewright
  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: web}}
  listeners:
  - {name: http, port: 8080, protocol: HTTP}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: web}
spec:
  clients:
    # The addresses of your load balancer. In this example, curl plays its part.
    trustedProxies: {addresses: [10.0.0.0/8, 127.0.0.1, "::1"]}
