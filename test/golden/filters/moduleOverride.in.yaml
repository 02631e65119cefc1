moduleOverride:
  name: greeter
  filterConfig: {greeting: bonjour}
targetRefs: [{kind: HTTPRoute, name: app}]
---
apiVersion: extensions.istio.io/v1alpha1
kind: TrafficExtension
metadata: {name: greeter, namespace: shop}
spec: {dynamicModule: {name: greeter}}
