# The objects of the team that is a guest on shop.example.com.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: pay, namespace: example-pay}
spec:
  parentRefs:
  - {name: web, namespace: default}
  - {group: gateway.networking.k8s.io, kind: ListenerSet, name: shop, namespace: example-shop}
  hostnames: [shop.example.com]
  rules:
  - matches: [{path: {type: PathPrefix, value: /pay}}]
    backendRefs: [{name: app-v2, port: 80}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app-v2, namespace: example-pay}
spec:
  selector: {matchLabels: {app: app-v2}}
  template:
    metadata: {labels: {app: app-v2}}
    spec:
      containers:
      - name: echo
        image: registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0
        env: [{name: SERVICE_NAME, value: app-v2}]
        readinessProbe: {tcpSocket: {port: 3000}}
---
apiVersion: v1
kind: Service
metadata: {name: app-v2, namespace: example-pay}
spec:
  selector: {app: app-v2}
  ports: [{name: http, port: 80, targetPort: 3000}]
