decisions:
  - "BackendTrafficPolicy/shop/upload/rateLimit.global.rules[].clientSelectors[].headers: ignore"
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
metadata: {name: upload, namespace: shop}
spec:
  parentRefs: [{name: web, namespace: shop}]
  hostnames: [shop.example]
  rules:
  - matches: [{path: {value: /upload}}]
    backendRefs: [{name: upload, port: 80}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: BackendTrafficPolicy
metadata: {name: all, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  compressor: [{type: Brotli, brotli: {}}, {type: Gzip}]
  retry: {numRetries: 3, retryOn: {triggers: [gateway-error]}}
  loadBalancer: {type: ConsistentHash, consistentHash: {type: SourceIP}}
  healthCheck: {active: {type: HTTP, timeout: 9s, http: {path: /healthz}}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: BackendTrafficPolicy
metadata: {name: upload, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: upload}]
  timeout: {http: {requestTimeout: 10m, streamIdleTimeout: 1m}, tcp: {connectTimeout: 2s}}
  requestBuffer: {limit: 1Mi}
  rateLimit:
    local: {rules: [{limit: {requests: 5, unit: Minute}}]}
    global: {rules: [{clientSelectors: [{headers: [{name: x-user, type: Distinct}]}], limit: {requests: 100, unit: Day}}]}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyExtensionPolicy
metadata: {name: code, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  lua: [{inline: "function envoy_on_request(handle) end"}]
  extProc: [{backendRefs: [{name: processor, port: 9002}], processingMode: {request: {body: Buffered}}}]
  wasm: [{rootID: waf, config: {mode: block}, code: {type: Image, image: {url: "registry.example/waf:1"}}}]
