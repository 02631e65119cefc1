# A Gateway's defaults replace those of its class by the kind of route, and a rule's own settings replace both.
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
  routeDefaults:
    http: {timeouts: {backendRequest: 1s}}
    grpc: {retry: {attempts: 3}}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: own, namespace: shop}
spec:
  routeDefaults:
    http: {timeouts: {request: 15s}, retry: {codes: [503], backoff: 100ms}}
  clients:
    trustedProxies: {addresses: [192.0.2.0/24], header: CF-Connecting-IP}
    maxConnectionAge: 30m
    tcpMaxConnectionAge: 0s
    bufferSize: 1Mi
    http2: {streamWindowSize: 65535}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: gatewright
  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: own}}
  listeners: [{name: web, port: 80, protocol: HTTP}]
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{name: http, port: 80}]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: events, namespace: shop}
spec:
  targetRefs: [{kind: HTTPRoute, name: app, sectionName: events}]
  idleTimeout: 5m
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [app.example.com]
  rules:
  - backendRefs: [{name: app, port: 80}]
  - matches: [{path: {value: /own}}]
    timeouts: {backendRequest: 1m}
    retry: {attempts: 1}
    backendRefs: [{name: app, port: 80}]
  - name: events
    matches: [{path: {value: /events}}]
    backendRefs: [{name: app, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: calls, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [calls.example.com]
  rules: [{backendRefs: [{name: app, port: 80}]}]
