apiVersion: config.aether.io/v1
kind: MeshConfig
metadata:
  name: web
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  requireGuards: true
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: web
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  gatewayClassName: gatewright
  infrastructure:
    parametersRef: {group: config.aether.io, kind: MeshConfig, name: web}
  listeners:
  - {name: http, port: 8080, protocol: HTTP}
