apiVersion: config.aether.io/v1
kind: MeshConfig
metadata:
  name: edge-settings-c8e057f9
  namespace: edge
spec:
  requireGuards: true
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: edge-gateway-c8ebc8f3
  namespace: edge
spec:
  gatewayClassName: gatewright
  infrastructure:
    parametersRef:
      group: config.aether.io
      kind: MeshConfig
      name: edge-settings-c8e057f9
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
  labels:
    gatewright.dev/public: "true"
  name: shop-site-c81cac43
  namespace: shop
spec:
  hostnames:
    - www.${DOMAIN}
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
    - filters:
        - requestRedirect:
            path:
              replaceFullPath: /new
              type: ReplaceFullPath
          type: RequestRedirect
      matches:
        - path:
            type: PathPrefix
            value: /old
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata:
  name: shop-tokens-c883302c
  namespace: shop
spec:
  except:
    - path:
        type: Exact
        value: /healthz
    - routes:
        - name: shop-hooks-c8dd3e02
  jwt:
    providers:
      - issuer: https://id.example.com
        name: id
  targetRefs:
    - group: gateway.networking.k8s.io
      kind: HTTPRoute
      name: shop-api-c8fa48f5
    - group: gateway.networking.k8s.io
      kind: HTTPRoute
      name: shop-hooks-c8dd3e02
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop-api-c8fa48f5
  namespace: shop
spec:
  hostnames:
    - api.${DOMAIN}
  parentRefs:
    - name: edge-gateway-c8ebc8f3
      namespace: edge
      sectionName: https
  rules:
    - backendRefs:
        - name: shop-front-c8889a39
          port: 80
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop-hooks-c8dd3e02
  namespace: shop
spec:
  hostnames:
    - api.${DOMAIN}
  parentRefs:
    - name: edge-gateway-c8ebc8f3
      namespace: edge
      sectionName: https
  rules:
    - backendRefs:
        - name: shop-front-c8889a39
          port: 80
      matches:
        - path:
            type: PathPrefix
            value: /hooks
