apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata:
  name: staff
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
    argocd.argoproj.io/sync-options: PruneLast=true
spec:
  targetSelectors: [{kind: HTTPRoute, matchLabels: {access: staff}}]
  apiKeyAuth:
    keysFrom: {name: staff-keys}
---
apiVersion: v1
kind: Secret
metadata:
  name: staff-keys
  annotations:
    argocd.argoproj.io/sync-wave: "-1"
    argocd.argoproj.io/sync-options: PruneLast=true
stringData:
  ada: example-key
