apiVersion: config.aether.io/v1
kind: MeshConfig
metadata:
  name: platform-settings-c8609806
  namespace: gatewright-system
spec:
  clients:
    maxConnections: 10000
    stripHostPort: true
  gatewayOverrides: Merge
  paths:
    case: Insensitive
    escapedSlashes: Reject
  trafficExtensions:
    atGateways: true
    luaLimits:
      instructions: 20000000
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: platform-class-c8347f03
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef:
    group: config.aether.io
    kind: MeshConfig
    name: platform-settings-c8609806
    namespace: gatewright-system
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
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: shop-gateway-c82da217
  namespace: shop
spec:
  gatewayClassName: platform-class-c8347f03
  listeners:
    - name: https
      port: 443
      protocol: HTTPS
      tls:
        certificateRefs:
          - name: shop
---
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata:
  name: shop-front-policy-c84bf6ed
  namespace: shop
spec:
  maxConnectionAge: 10m
  targetRefs:
    - group: ""
      kind: Service
      name: shop-front-c8889a39
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata:
  name: shop-same-origin-c88f7437
  namespace: shop
spec:
  filter: envoy.filters.http.csrf
  typedConfig:
    "@type": type.googleapis.com/envoy.extensions.filters.http.csrf.v3.CsrfPolicy
    filterEnabled:
      defaultValue:
        numerator: 100
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata:
  name: shop-password-c840ba98
  namespace: shop
spec:
  basicAuth:
    forwardPassword: false
    usersFrom:
      name: users
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: shop-site-c81cac43
  namespace: shop
spec:
  hostnames:
    - www.example.com
  parentRefs:
    - name: shop-gateway-c82da217
      sectionName: https
  rules:
    - backendRefs:
        - name: shop-front-c8889a39
          port: 80
      filters:
        - extensionRef:
            group: config.aether.io
            kind: HTTPFilter
            name: shop-same-origin-c88f7437
          type: ExtensionRef
    - backendRefs:
        - name: shop-front-c8889a39
          port: 80
      filters:
        - extensionRef:
            group: config.aether.io
            kind: HTTPFilter
            name: shop-password-c840ba98
          type: ExtensionRef
      matches:
        - path:
            type: PathPrefix
            value: /admin
