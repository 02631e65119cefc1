apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: gzip}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  compression: {algorithm: Gzip, minSize: 100}
