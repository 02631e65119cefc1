# The platform team's objects.
apiVersion: v1
kind: Namespace
metadata: {name: example-shop, labels: {gateway: web}}
---
apiVersion: v1
kind: Namespace
metadata: {name: example-pay, labels: {gateway: web}}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: web, namespace: default}
spec:
  hostOwners:
  - {hostname: shop.example.com, namespaces: [example-shop]}
  - {hostname: shop.example.com, namespaces: [example-pay], pathPrefixes: [/pay]}   # a guest
  - {hostname: "*", namespaces: []}                                                 # no other host
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: gatewright
  infrastructure:
    parametersRef: {group: config.aether.io, kind: MeshConfig, name: web}
  allowedListeners:
    namespaces: {from: Selector, selector: {matchLabels: {gateway: web}}}
  listeners:
  - name: http
    port: 8080
    protocol: HTTP
    allowedRoutes:
      namespaces: {from: Selector, selector: {matchLabels: {gateway: web}}}
