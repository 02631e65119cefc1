# A rule replaces the policy of its route, the oldest policy wins, and later routes get the filters of a selector.
decisions: ["SecurityPolicy/shop/keys/replaced: except"]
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
metadata: {name: api, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [shop.example]
  rules:
  - {name: status, matches: [{path: {type: Exact, value: /status}}], backendRefs: [{name: api, port: 80}]}
  - backendRefs: [{name: api, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: wiki, namespace: shop, labels: {login: sso}}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [wiki.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: wiki, port: 80}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: keys, namespace: shop, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: api}]
  apiKeyAuth: {credentialRefs: [{name: keys}], extractFrom: [{headers: [x-api-key]}]}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: a-later-one, namespace: shop, creationTimestamp: "2026-02-01T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: api}]
  csrf: {}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: status, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: api, sectionName: status}]
  authorization: {defaultAction: Allow, rules: [{action: Deny, principal: {clientCIDRs: [198.51.100.0/24]}}]}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: sso, namespace: shop}
spec:
  targetSelectors: [{kind: HTTPRoute, matchLabels: {login: sso}}]
  oidc:
    provider: {issuer: "https://id.example.com"}
    clientIDRef: {name: client}
    clientSecret: {name: client}
    scopes: [openid, email]
    redirectURL: https://wiki.example/callback
