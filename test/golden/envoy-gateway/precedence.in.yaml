# The route "reports" takes a part of the excepted route's paths, and keeps the login of the Gateway.
decisions: ["SecurityPolicy/shop/login/replaced: except"]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: eg
  listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: home, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [shop.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: home, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: public, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [shop.example]
  rules:
  - matches: [{path: {value: /public}}]
    backendRefs: [{name: public, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: reports, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [shop.example]
  rules:
  - matches: [{path: {value: /public/reports}}]
    backendRefs: [{name: reports, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: team, namespace: team}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [team.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: team, port: 80}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  basicAuth: {users: {name: users}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: public, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: public}]
  cors: {allowOrigins: ["https://*.example"], allowMethods: [GET, POST], maxAge: 1h}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: office, namespace: team}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: team}]
  mergeType: StrategicMerge
  authorization: {rules: [{action: Allow, principal: {clientCIDRs: [192.0.2.0/24]}}]}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: chart, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: from-a-chart}]
  csrf: {additionalOrigins: ["https://pay.example"]}
