# A route that names objects of Envoy Gateway is copied, and its policies target the copy.
decisions: []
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
metadata: {name: plain, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [plain.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: plain, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: mixed, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [shop.example]
  rules:
  - matches: [{path: {value: /robots.txt}}]
    filters: [{type: ExtensionRef, extensionRef: {group: gateway.envoyproxy.io, kind: HTTPRouteFilter, name: robots}}]
  - matches: [{path: {value: /pay}}]
    filters: [{type: ExtensionRef, extensionRef: {group: gateway.envoyproxy.io, kind: HTTPRouteFilter, name: to-backend}}]
    backendRefs: [{group: gateway.envoyproxy.io, kind: Backend, name: payments}]
  - matches: [{path: {value: /nas}}]
    backendRefs: [{group: gateway.envoyproxy.io, kind: Backend, name: nas}]
  - matches: [{path: {value: /any}}]
    backendRefs: [{group: gateway.envoyproxy.io, kind: Backend, name: any}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: HTTPRouteFilter
metadata: {name: robots, namespace: shop}
spec:
  directResponse: {contentType: text/plain, body: {type: Inline, inline: "Disallow: /"}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: HTTPRouteFilter
metadata: {name: to-backend, namespace: shop}
spec:
  urlRewrite:
    hostname: {type: Backend}
    path: {type: ReplaceRegexMatch, replaceRegexMatch: {pattern: "^/pay(/.*)$", substitution: '\1'}}
  credentialInjection: {overwrite: true, credential: {valueRef: {name: token}}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: Backend
metadata: {name: payments, namespace: shop}
spec:
  endpoints: [{fqdn: {hostname: api.payments.example, port: 443}}]
  tls: {wellKnownCACertificates: System}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: Backend
metadata: {name: nas, namespace: shop}
spec:
  endpoints: [{ip: {address: 192.0.2.7, port: 5001}}]
  tls: {insecureSkipVerify: true}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: Backend
metadata: {name: any, namespace: shop}
spec: {type: DynamicResolver}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: login, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: mixed}]
  basicAuth: {users: {name: users}}
