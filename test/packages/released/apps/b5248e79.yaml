apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: edge-gateway-c8ebc8f3
  namespace: edge
spec:
  gatewayClassName: gatewright
  listeners:
    - allowedRoutes:
        namespaces:
          from: Selector
          selector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: In
                values:
                  - shop
      name: http
      port: 80
      protocol: HTTP
    - allowedRoutes:
        namespaces:
          from: Selector
          selector:
            matchExpressions:
              - key: kubernetes.io/metadata.name
                operator: In
                values:
                  - shop
      name: https
      port: 443
      protocol: HTTPS
      tls:
        certificateRefs:
          - name: shop
---
apiVersion: v1
kind: Service
metadata:
  name: shop-front-c8889a39
  namespace: shop
spec:
  externalIPs: []
  ports:
    - port: 80
  selector: {}
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  name: shop-canary-c8767d75
  namespace: shop
spec:
  externalIPs: []
  ports:
    - port: 80
  selector: {}
  type: ClusterIP
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop-redirect-c8043882
  namespace: shop
spec:
  hostnames:
    - shop.example.com
  parentRefs:
    - name: edge-gateway-c8ebc8f3
      namespace: edge
      sectionName: http
  rules:
    - filters:
        - requestRedirect:
            scheme: https
            statusCode: 301
          type: RequestRedirect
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
  except:
    - methods:
        - GET
      path:
        value: /admin/help
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop-site-c81cac43
  namespace: shop
spec:
  hostnames:
    - shop.example.com
  parentRefs:
    - name: edge-gateway-c8ebc8f3
      namespace: edge
      sectionName: https
  rules:
    - backendRefs:
        - name: shop-front-c8889a39
          port: 80
          weight: 9
        - name: shop-canary-c8767d75
          port: 80
          weight: 1
      name: front
    - backendRefs:
        - name: shop-front-c8889a39
          port: 80
      filters:
        - extensionRef:
            group: config.aether.io
            kind: HTTPFilter
            name: shop-login-c8161102
          type: ExtensionRef
      matches:
        - path:
            type: PathPrefix
            value: /admin
      name: admin
    - backendRefs:
        - name: catalog-search-c869b706
          namespace: catalog
          port: 80
      matches:
        - path:
            type: PathPrefix
            value: /search
      timeouts:
        request: 5s
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata:
  name: shop-idle-c85943c6
  namespace: shop
spec:
  idleTimeout: 5s
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: HTTPRoute
      name: shop-site-c81cac43
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata:
  name: shop-plain-c8f0eaf6
  namespace: shop
spec:
  headerMutation:
    request:
      remove:
        - x-a
  targetSelectors:
    - kind: HTTPRoute
      matchLabels:
        tier: public
---
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata:
  name: shop-policy-c82bbc94
  namespace: shop
spec:
  failover:
    - name: shop-canary-c8767d75
      port: 80
  targetRefs:
    - group: ""
      kind: Service
      name: shop-front-c8889a39
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  labels:
    kubernetes.io/service-name: shop-front-c8889a39
  name: shop-local-c8f93437
  namespace: shop
addressType: IPv4
endpoints:
  - addresses:
      - 127.0.0.1
ports:
  - port: 3001
---
apiVersion: v1
kind: Service
metadata:
  name: catalog-search-c869b706
  namespace: catalog
spec:
  externalIPs: []
  ports:
    - port: 80
  selector: {}
  type: ClusterIP
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata:
  name: catalog-search-grant-shop-c8002ae8
  namespace: catalog
spec:
  from:
    - group: gateway.networking.k8s.io
      kind: HTTPRoute
      namespace: shop
  to:
    - group: ""
      kind: Service
      name: catalog-search-c869b706
