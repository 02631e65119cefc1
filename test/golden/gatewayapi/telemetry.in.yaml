# With Merge, a Gateway's log inherits the class's added lines unless it switches them off. Untraced routes are named in the namespace of their MeshConfig.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: mesh, namespace: gatewright-system}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: mesh, namespace: gatewright-system}
spec:
  telemetry:
    accessLog: {failedHandshakes: true, attempts: true}
    untracedRoutes: [{name: gone}]
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: own, namespace: shop}
spec:
  telemetry:
    accessLog: {failedHandshakes: false}
    tracing: {mode: Enabled, provider: {backendRef: {name: otel, port: 4317}}}
    untracedRoutes: [{name: app, sectionName: health}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: gatewright
  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: own}}
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: v1
kind: Service
metadata: {name: otel, namespace: shop}
spec: {ports: [{port: 4317}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  rules: [{name: health, backendRefs: [{name: otel, port: 4317}]}]
