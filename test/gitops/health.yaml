# The objects whose names start with "broken" must be unhealthy, and all others healthy.
apiVersion: v1
kind: Service
metadata: { name: app }
spec: { ports: [{ name: a, port: 80 }, { name: b, port: 53, protocol: UDP }] }
---
apiVersion: v1
kind: Service
metadata: { name: secure }
spec: { ports: [{ name: a, port: 80 }, { name: b, port: 53, protocol: UDP }] }
---
apiVersion: v1
kind: Service
metadata: { name: insecure }
spec: { ports: [{ name: a, port: 80 }, { name: b, port: 53, protocol: UDP }] }
---
apiVersion: v1
kind: Secret
metadata: { name: keys }
stringData: { ada: example-key }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: good }
spec: { controllerName: gatewright.dev/gateway-controller }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: broken }
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: { group: config.aether.io, kind: MeshConfig, name: missing, namespace: gatewright-system }
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: { name: broken }
spec: { mesh: { consumerRoutes: Allow } }
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: { name: unused }
spec: { requireGuards: true }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XMesh
metadata: { name: broken }
spec: { controllerName: gatewright.dev/gateway-controller }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: good }
spec:
  gatewayClassName: good
  allowedListeners: { namespaces: { from: Same } }
  listeners:
    - { name: http, port: 80, protocol: HTTP }
    - { name: tls, port: 443, protocol: TLS, tls: { mode: Passthrough } }
    - { name: tcp, port: 5432, protocol: TCP }
    - { name: tcp-2, port: 5433, protocol: TCP }
    - { name: udp, port: 53, protocol: UDP }
    - { name: udp-2, port: 54, protocol: UDP }
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: { name: broken }
spec:
  gatewayClassName: good
  listeners: [{ name: https, port: 8443, protocol: HTTPS, tls: { certificateRefs: [{ name: missing }] } }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: { name: good }
spec: { parentRef: { name: good }, listeners: [{ name: http, port: 8080, protocol: HTTP }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: { name: broken }
spec:
  parentRef: { name: good }
  listeners: [{ name: https, port: 8443, protocol: HTTPS, tls: { certificateRefs: [{ name: missing }] } }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: good }
spec:
  parentRefs: [{ name: good, sectionName: http }]
  hostnames: [good.httproute.example]
  rules:
    - backendRefs: [{ name: app, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: broken }
spec:
  parentRefs: [{ name: good, sectionName: http }]
  hostnames: [broken.httproute.example]
  rules:
    - backendRefs: [{ name: missing, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: { name: good }
spec:
  parentRefs: [{ name: good, sectionName: http }]
  hostnames: [good.grpcroute.example]
  rules:
    - backendRefs: [{ name: app, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: { name: broken }
spec:
  parentRefs: [{ name: good, sectionName: http }]
  hostnames: [broken.grpcroute.example]
  rules:
    - backendRefs: [{ name: missing, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: { name: good }
spec:
  parentRefs: [{ name: good, sectionName: tls }]
  hostnames: [good.tlsroute.example]
  rules:
    - backendRefs: [{ name: app, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TLSRoute
metadata: { name: broken }
spec:
  parentRefs: [{ name: good, sectionName: tls }]
  hostnames: [broken.tlsroute.example]
  rules:
    - backendRefs: [{ name: missing, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: { name: good }
spec:
  parentRefs: [{ name: good, sectionName: tcp }]
  rules:
    - backendRefs: [{ name: app, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: { name: broken }
spec:
  parentRefs: [{ name: good, sectionName: tcp-2 }]
  rules:
    - backendRefs: [{ name: missing, port: 80 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: { name: good }
spec:
  parentRefs: [{ name: good, sectionName: udp }]
  rules:
    - backendRefs: [{ name: app, port: 53 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: { name: broken }
spec:
  parentRefs: [{ name: good, sectionName: udp-2 }]
  rules:
    - backendRefs: [{ name: missing, port: 53 }]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: broken-in-part }
spec:
  parentRefs: [{ name: good, sectionName: http }]
  hostnames: [broken-in-part.httproute.example]
  rules:
    - backendRefs: [{ name: app, port: 80 }]
    - { matches: [{ path: { type: RegularExpression, value: "/(?=a)" } }], backendRefs: [{ name: app, port: 80 }] }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: good-user }
spec:
  parentRefs: [{ name: good, sectionName: http }]
  hostnames: [good-user.httproute.example]
  rules:
    - { matches: [{ path: { value: /a } }], backendRefs: [{ name: secure, port: 80 }] }
    - {
        matches: [{ path: { value: /b } }],
        backendRefs: [{ group: gateway.networking.x-k8s.io, kind: XBackend, name: good }],
      }
    - {
        matches: [{ path: { value: /c } }],
        backendRefs: [{ group: inference.networking.k8s.io, kind: InferencePool, name: good }],
      }
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: broken-user }
spec:
  parentRefs: [{ name: good, sectionName: http }]
  hostnames: [broken-user.httproute.example]
  rules:
    - { matches: [{ path: { value: /a } }], backendRefs: [{ name: insecure, port: 80 }] }
    - {
        matches: [{ path: { value: /b } }],
        backendRefs: [{ group: gateway.networking.x-k8s.io, kind: XBackend, name: broken }],
      }
    - {
        matches: [{ path: { value: /c } }],
        backendRefs: [{ group: inference.networking.k8s.io, kind: InferencePool, name: broken }],
      }
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: { name: good }
spec:
  targetRefs: [{ group: "", kind: Service, name: secure }]
  validation: { hostname: a.example, wellKnownCACertificates: System }
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: { name: broken }
spec:
  targetRefs: [{ group: "", kind: Service, name: insecure }]
  validation: { hostname: a.example, caCertificateRefs: [{ group: "", kind: ConfigMap, name: missing }] }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: { name: good }
spec: { type: ExternalHostname, externalHostname: { hostname: api.example }, port: { number: 80 } }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: { name: broken }
spec: { type: ExternalHostname, externalHostname: { hostname: localhost }, port: { number: 80 } }
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: { name: good }
spec:
  selector: { matchLabels: { app: model } }
  targetPorts: [{ number: 3000 }]
  endpointPickerRef: { name: app, port: { number: 80 } }
---
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: { name: good }
spec: { targetRefs: [{ name: app }], connectTimeout: 1s }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: { name: good }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: good }]
  tracing: { mode: Enabled, provider: { backendRef: { name: app, port: 80 } } }
---
apiVersion: inference.networking.k8s.io/v1
kind: InferencePool
metadata: { name: broken }
spec:
  selector: { matchLabels: { app: model } }
  targetPorts: [{ number: 3000 }]
  endpointPickerRef: { name: missing, port: { number: 80 } }
---
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: { name: broken-target }
spec: { targetRefs: [{ name: missing }], connectTimeout: 1s }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: { name: broken }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: Gateway, name: broken }]
  tracing: { mode: Enabled, provider: { backendRef: { name: missing, port: 80 } } }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackendTrafficPolicy
metadata: { name: accepted }
spec:
  targetRefs: [{ group: "", kind: Service, name: app }]
  retryConstraint: { budget: { percent: 20 } }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackendTrafficPolicy
metadata: { name: broken-by-conflict }
spec:
  targetRefs: [{ group: "", kind: Service, name: app }]
  retryConstraint: { budget: { percent: 20 } }
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: good }
spec: { targetRefs: [{ kind: HTTPRoute, name: good }], apiKeyAuth: { keysFrom: { name: keys } } }
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: broken-target }
spec: { targetRefs: [{ kind: HTTPRoute, name: misspelled }], apiKeyAuth: { keysFrom: { name: keys } } }
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: broken-early, annotations: { argocd.argoproj.io/sync-wave: "0" } }
spec: { targetRefs: [{ kind: HTTPRoute, name: later }], apiKeyAuth: { keysFrom: { name: missing-keys } } }
---
apiVersion: extensions.istio.io/v1alpha1
kind: TrafficExtension
metadata: { name: good, namespace: gatewright-system }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: GatewayClass, name: good }]
  lua: { inlineCode: "function envoy_on_request(h) end" }
---
apiVersion: extensions.istio.io/v1alpha1
kind: TrafficExtension
metadata: { name: broken, namespace: gatewright-system }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: GatewayClass, name: good }]
  lua: { inlineCode: "function (" }
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata: { name: good-for-istio }
spec:
  workloadSelector: { labels: { istio: ingressgateway } }
  configPatches: [{ applyTo: CLUSTER, patch: { operation: REMOVE } }]
---
apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata: { name: broken, namespace: gatewright-system }
spec:
  configPatches: [{ applyTo: CLUSTER, patch: { operation: REMOVE } }]
