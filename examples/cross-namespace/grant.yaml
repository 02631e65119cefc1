apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: front-to-app, namespace: example-stock}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: example-front}]
  to: [{group: "", kind: Service, name: app}]
