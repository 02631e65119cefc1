# What cannot be converted closes its targets.
decisions: ["SecurityPolicy/shop/opened/authorization.rules[].cel: open"]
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
metadata: {name: cel, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [cel.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: cel, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: unknown, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [unknown.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: unknown, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: ungranted, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [ungranted.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: ungranted, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: opened, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [opened.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: opened, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: plugin, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [plugin.example]
  rules:
  - matches: [{path: {value: /}}]
    backendRefs: [{name: plugin, port: 80}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: cel, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: cel}]
  authorization: {defaultAction: Allow, rules: [{action: Deny, cel: "request.size > 9"}]}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: opened, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: opened}]
  authorization: {defaultAction: Allow, rules: [{action: Deny, cel: "request.size > 9"}]}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: unknown, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: unknown}]
  basicAuth: {users: {name: users}, secondFactor: true}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: ungranted, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: ungranted}]
  basicAuth: {users: {name: users, namespace: other}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyExtensionPolicy
metadata: {name: plugin, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: plugin}]
  wasm: [{code: {type: Image, image: {url: registry.example/waf}}}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyPatchPolicy
metadata: {name: patch, namespace: shop}
spec:
  targetRef: {group: gateway.networking.k8s.io, kind: Gateway, name: web}
  type: JSONPatch
  jsonPatches: [{name: shop/web/http, operation: {op: add, path: /per_connection_buffer_limit_bytes, value: 1}}]
