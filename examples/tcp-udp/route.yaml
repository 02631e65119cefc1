apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: app}
spec:
  parentRefs: [{name: web, sectionName: tcp}]
  rules:
  - backendRefs: [{name: app, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: {name: echo}
spec:
  parentRefs: [{name: web, sectionName: udp}]
  rules:
  - backendRefs: [{name: echo, port: 7}]
