decisions: ["SecurityPolicy/shop/tokens/jwt.providers[].issuer: https://id.example.com"]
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
metadata: {name: tokens, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [tokens.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: tokens, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: server, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [server.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: server, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: keys, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [keys.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: keys, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: sso, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [sso.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: sso, port: 80}]
---
apiVersion: v1
kind: Secret
metadata: {name: keys, namespace: shop}
stringData: {billing: never-in-the-output}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: tokens, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: tokens}]
  jwt:
    providers:
    - name: main
      remoteJWKS: {uri: "https://id.example.com/keys"}
      extractFrom: {cookies: [session], headers: [{name: x-token}]}
      claimToHeaders: [{claim: sub, header: x-user}]
  authorization:
    rules:
    - action: Allow
      principal: {jwt: {provider: main, claims: [{name: groups, valueType: StringArray, values: [staff]}]}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: server, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: server}]
  extAuth:
    headersToExtAuth: [Cookie]
    http: {backendRefs: [{name: auth, port: 80}], path: /check, headersToBackend: [X-User]}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: keys, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: keys}]
  apiKeyAuth: {credentialRefs: [{name: keys}], extractFrom: [{params: [key]}], sanitize: true}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: sso, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: sso}]
  oidc: {provider: {issuer: "https://id.example.com"}, clientID: shop, clientSecret: {name: client}, passThroughAuthHeader: true}
  jwt: {providers: [{name: id, issuer: "https://id.example.com", audiences: [api], remoteJWKS: {uri: "https://id.example.com/keys"}}]}
