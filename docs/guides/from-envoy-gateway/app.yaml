# What the import leaves as it is.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: app, namespace: infra }
spec:
  parentRefs: [{ name: gw }]
  rules: [{ backendRefs: [{ name: app, port: 80 }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: docs, namespace: infra }
spec:
  parentRefs: [{ name: gw }]
  rules: [{ matches: [{ path: { value: /docs } }], backendRefs: [{ name: app, port: 80 }] }]
---
apiVersion: v1
kind: Secret
metadata: { name: users, namespace: infra }
stringData:
  .htpasswd: "admin:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" # the password is "secret"
---
apiVersion: v1
kind: Service
metadata: { name: app, namespace: infra }
spec: { ports: [{ name: http, port: 80 }] }
---
# Where examples/backend.ts listens.
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: app, namespace: infra, labels: { kubernetes.io/service-name: app } }
addressType: IPv4
ports: [{ name: http, port: 3001 }]
endpoints: [{ addresses: [127.0.0.1] }]
