apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: edge}
spec:
  gatewayClassName: gatewright
  listeners:
  - {name: http, port: 80, protocol: HTTP}
  - {name: db, port: 5432, protocol: TCP}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: misspelt, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: web, sectionName: htp}]
  basicAuth: {usersFrom: {name: elsewhere}}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: not-for-tcp, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: web}]
  rbac: {action: DENY, policies: [{name: admin, permissions: [{pathPrefix: /admin}]}]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: other-files, namespace: edge}
spec:
  targetRefs: [{kind: Gateway, name: elsewhere}]
  rbac: {action: DENY, policies: [{name: admin, permissions: [{pathPrefix: /admin}]}]}
