apiVersion: v1
kind: Namespace
metadata: {name: example-front, labels: {gateway: web}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: example-front}
spec:
  parentRefs: [{name: web, namespace: default}]
  rules:
  - backendRefs: [{name: app, namespace: example-stock, port: 80}]
