apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: {name: app}
spec:
  parentRefs: [{name: web, sectionName: tls}]
  hostnames: [app.example.com]
  rules:
  - backendRefs: [{name: app, port: 443}]
