# HTTPFilters that target a Gateway: their order, the listeners that they cannot reach, and what a class does not allow.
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
  extensionFilters: {allowed: []}
  backends: {externalNames: Deny}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: edge}
spec:
  gatewayClassName: gatewright
  listeners:
  - {name: open, port: 80, protocol: HTTP}
  - {name: opaque, port: 80, protocol: HTTP, hostname: opaque.io}
  - {name: outside, port: 80, protocol: HTTP, hostname: outside.io}
  - {name: db, port: 5432, protocol: TCP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: foreign, namespace: edge}
spec:
  gatewayClassName: other
  listeners: [{name: http, port: 80, protocol: HTTP}]
---
apiVersion: v1
kind: Service
metadata: {name: pages, namespace: edge}
spec: {ports: [{name: http, port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: outside, namespace: edge}
spec: {type: ExternalName, externalName: login.example.com}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: a-change, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: web}]
  headerMutation: {request: {remove: [x-debug]}}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: b-guard, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: web}]
  rbac: {action: DENY, policies: [{name: admin, permissions: [{pathPrefix: /admin}]}]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: c-pages, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: web, sectionName: open}]
  errorPages: {backendRef: {name: pages, port: 80}, statuses: [403]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: not-allowed, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: web, sectionName: opaque}]
  filter: envoy.filters.http.csrf
  typedConfig: {"@type": type.googleapis.com/envoy.extensions.filters.http.csrf.v3.CsrfPolicy, filterEnabled: {defaultValue: {numerator: 100}}}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: denied-server, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: web, sectionName: outside}]
  forwardAuth: {backendRef: {name: outside, port: 80}}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: for-tcp, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: web, sectionName: db}]
  rbac: {action: DENY, policies: [{name: admin, permissions: [{pathPrefix: /admin}]}]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: for-foreign, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: foreign}]
  rbac: {action: DENY, policies: [{name: admin, permissions: [{pathPrefix: /admin}]}]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: for-missing, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: gone}]
  rbac: {action: DENY, policies: [{name: admin, permissions: [{pathPrefix: /admin}]}]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: for-rules, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: web}]
  idleTimeout: 5s
