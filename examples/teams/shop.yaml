# The objects of the team that owns shop.example.com.
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata:
  name: shop
  namespace: example-shop
  annotations: {cert-manager.io/cluster-issuer: letsencrypt}
spec:
  parentRef: {name: web, namespace: default}
  listeners:
  - name: https
    port: 8443
    protocol: HTTPS
    hostname: shop.example.com
    tls: {certificateRefs: [{name: shop-tls}]}
    allowedRoutes: {namespaces: {from: All}}   # hostOwners admits only the guest
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shop, namespace: example-shop}
spec:
  parentRefs:
  - {name: web, namespace: default}
  - {group: gateway.networking.k8s.io, kind: ListenerSet, name: shop}
  hostnames: [shop.example.com]
  rules:
  - backendRefs: [{name: app, port: 80}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app, namespace: example-shop}
spec:
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app}}
    spec:
      containers:
      - name: echo
        image: registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0
        env: [{name: SERVICE_NAME, value: app}]
        readinessProbe: {tcpSocket: {port: 3000}}
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: example-shop}
spec:
  selector: {app: app}
  ports: [{name: http, port: 80, targetPort: 3000}]
