apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app}
spec:
  parentRefs: [{name: web}]
  rules:
  - filters:
    - type: RequestMirror
      requestMirror:
        backendRef: {name: app-v2, port: 80}
    backendRefs: [{name: app, port: 80}]
