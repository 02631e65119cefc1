apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: admin
  labels: {access: staff}
  annotations:
    argocd.argoproj.io/sync-options: PruneLast=true
spec:
  parentRefs: [{name: web}]
  rules:
  - backendRefs: [{name: app, port: 80}]
