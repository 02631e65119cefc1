# Fields whose values reach Envoy's configuration without an Envoy filter's own validation.
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: { name: default, namespace: gatewright-system }
spec:
  clients:
    trustedProxies: { hops: 1 }
    idleTimeout: 60s
    streamIdleTimeout: 60s
    tcpIdleTimeout: 60s
    maxStreamAge: 60s
    maxConnectionAge: 60s
    bufferSize: 65536
    http2: { streamWindowSize: 65536, connectionWindowSize: 65536, maxConcurrentStreams: 10, pingInterval: 9s }
    maxConnections: 10
    maxRequestHeadersKiB: 64
    tcpKeepalive: 60s
    upgrades: [DERP]
    defaultHost: a.example
  routeDefaults:
    http: { timeouts: { request: 60s, backendRequest: 5s }, retry: { attempts: 2, codes: [503], backoff: 1s } }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: gatewright }
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: { group: config.aether.io, kind: MeshConfig, name: default, namespace: gatewright-system }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: web, namespace: shop }
spec:
  gatewayClassName: gatewright
  listeners: [{ name: http, port: 80, protocol: HTTP, hostname: "*.example.com" }]
---
apiVersion: v1
kind: Service
metadata: { name: app, namespace: shop }
spec: { ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Service
metadata: { name: outside, namespace: shop }
spec: { type: ExternalName, externalName: db.example.org, ports: [{ port: 80 }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: { name: outside, namespace: shop }
spec:
  targetRefs: [{ group: "", kind: Service, name: outside }]
  validation:
    hostname: db.example.org
    wellKnownCACertificates: System
    subjectAltNames: [{ type: Hostname, hostname: db.example.org }, { type: URI, uri: "spiffe://a/b" }]
---
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: { name: app, namespace: shop }
spec:
  targetRefs: [{ group: "", kind: Service, name: app }]
  bufferSize: 65536
  protocol: HTTP2
  http2:
    {
      streamWindowSize: 65536,
      connectionWindowSize: 65536,
      maxConcurrentStreams: 10,
      pingInterval: 9s,
      pingTimeout: 9s,
    }
  maxConnectionAge: 60s
  circuitBreaker: { maxConnections: 10, maxPendingRequests: 10 }
  healthCheck:
    port: 8081
    interval: 5s
    timeout: 1s
    healthyThreshold: 2
    unhealthyThreshold: 2
    http: { host: app.example.com, path: /healthz, statuses: [200] }
  outlierDetection: { consecutiveErrors: 5, ejectionTime: 30s, maxEjectionPercent: 50 }
  loadBalancing: { slowStart: { window: 30s, minPercent: 10 } }
  loadShedding:
    successRate: { percent: 90 }
    latency: { threshold: 1s, percent: 90 }
    window: 30s
    minRequestsPerSecond: 1
    maxPercent: 50
  failover: [{ name: spare, port: 80, host: spare.example.com }]
---
apiVersion: v1
kind: Service
metadata: { name: spare, namespace: shop }
spec: { ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Secret
metadata: { name: spare, namespace: shop }
data: { key: YQ== }
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: key, namespace: shop }
spec:
  targetRefs: [{ name: spare }]
  backendCredential: { header: { name: x-key, prefix: "Key ", valueFrom: { name: spare, key: key } } }
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: token, namespace: shop }
spec:
  targetRefs: [{ name: spare }]
  backendCredential:
    oauth2:
      tokenEndpoint: https://login.example.com/token
      clientID: a
      clientSecretFrom: { name: spare, key: key }
      scopes: [read]
      parameters: [{ name: audience, value: b }]
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: login, namespace: shop }
spec:
  forwardAuth:
    backendRef: { name: app, port: 80 }
    host: auth.example.com
    path: /auth
    timeout: 5s
    responseHeaders: [x-user]
    setHeaders: [{ name: x-a, value: b }]
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: pages, namespace: shop }
spec:
  errorPages:
    backendRef: { name: app, port: 80 }
    statuses: [503]
    statusCode: 502
    host: pages.example.com
    path: /error
    timeout: 5s
    setHeaders: [{ name: x-a, value: b }]
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: answer, namespace: shop }
spec:
  directResponse: { status: 200, body: text, contentType: text/plain, headers: [{ name: x-a, value: b }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: answer, namespace: shop }
spec:
  parentRefs: [{ name: web }]
  hostnames: [answer.example.com]
  rules:
    [{ filters: [{ type: ExtensionRef, extensionRef: { group: config.aether.io, kind: HTTPFilter, name: answer } }] }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: forward, namespace: shop }
spec:
  parentRefs: [{ name: web }]
  hostnames: [a.example.com]
  rules:
    - matches:
        - path: { type: PathPrefix, value: /a }
          headers: [{ name: x-a, value: b }]
          queryParams: [{ name: a, value: b }]
      filters:
        - {
            type: URLRewrite,
            urlRewrite: { hostname: b.example.com, path: { type: ReplacePrefixMatch, replacePrefixMatch: /b } },
          }
        - { type: RequestHeaderModifier, requestHeaderModifier: { set: [{ name: x-a, value: b }], remove: [x-b] } }
        - { type: ResponseHeaderModifier, responseHeaderModifier: { add: [{ name: x-a, value: b }] } }
      timeouts: { request: 10s, backendRequest: 5s }
      retry: { attempts: 2, codes: [503], backoff: 100ms }
      backendRefs: [{ name: app, port: 80, weight: 1 }, { name: outside, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: redirect, namespace: shop }
spec:
  parentRefs: [{ name: web }]
  hostnames: [b.example.com]
  rules:
    - matches: [{ path: { type: RegularExpression, value: /a.* } }]
      filters:
        - {
            type: CORS,
            cors: { allowOrigins: ["https://a.example.com"], allowHeaders: [x-a], exposeHeaders: [x-b], maxAge: 5 },
          }
        - {
            type: RequestRedirect,
            requestRedirect:
              { hostname: c.example.com, port: 8080, path: { type: ReplaceFullPath, replaceFullPath: /b } },
          }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: filtered, namespace: shop }
spec:
  parentRefs: [{ name: web }]
  hostnames: [c.example.com]
  rules:
    - filters:
        - { type: ExtensionRef, extensionRef: { group: config.aether.io, kind: HTTPFilter, name: login } }
        - { type: ExtensionRef, extensionRef: { group: config.aether.io, kind: HTTPFilter, name: pages } }
      backendRefs: [{ name: app, port: 80 }]
    - matches: [{ path: { type: Exact, value: /b } }]
      filters:
        - type: ExternalAuth
          externalAuth:
            protocol: HTTP
            backendRef: { name: app, port: 80 }
            http: { path: /auth, allowedHeaders: [x-a], allowedResponseHeaders: [x-b] }
            forwardBody: { maxSize: 10 }
      sessionPersistence: { type: Header, header: { name: x-session } }
      backendRefs: [{ name: app, port: 80 }]
