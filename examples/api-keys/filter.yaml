apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: api-keys}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  apiKeyAuth:
    keysFrom: {name: api-keys}
    forwardClientHeader: x-client
---
apiVersion: v1
kind: Secret
metadata: {name: api-keys}
stringData:
  billing: example-key
