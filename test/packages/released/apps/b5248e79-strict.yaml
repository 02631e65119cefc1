apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: shop-web-c80b2a96
  namespace: shop
spec:
  gatewayClassName: gatewright
  listeners:
    - name: http
      port: 80
      protocol: HTTP
    - name: https
      port: 443
      protocol: HTTPS
      tls:
        certificateRefs:
          - name: tls
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop-redirect-c8043882
  namespace: shop
spec:
  parentRefs:
    - name: shop-web-c80b2a96
      sectionName: http
  rules:
    - filters:
        - requestRedirect:
            scheme: https
            statusCode: 301
          type: RequestRedirect
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop-site-c81cac43
  namespace: shop
spec:
  parentRefs:
    - name: shop-web-c80b2a96
      sectionName: https
  rules:
    - backendRefs:
        - name: old
          port: 80
          weight: 9
        - name: new
          port: 80
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata:
  name: shop-login-c8161102
  namespace: shop
spec:
  basicAuth:
    usersFrom:
      name: users
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: Gateway
      name: shop-web-c80b2a96
