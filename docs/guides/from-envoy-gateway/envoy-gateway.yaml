# A Gateway of Envoy Gateway that asks for a password, and a route whose own policy replaces that login.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: gw, namespace: infra }
spec:
  gatewayClassName: eg
  listeners: [{ name: http, port: 8080, protocol: HTTP }]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: { name: login, namespace: infra }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: gw }]
  basicAuth: { users: { name: users } }
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: { name: docs, namespace: infra }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: docs }]
  authorization:
    rules:
      - { action: Allow, operation: { methods: [GET, HEAD] }, principal: { clientCIDRs: [0.0.0.0/0, "::/0"] } }
