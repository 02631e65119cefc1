# The routingType of a route's policy replaces that of the EnvoyProxy.
decisions: []
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyProxy
metadata: {name: proxy, namespace: shop}
spec:
  routingType: Service
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec:
  gatewayClassName: eg
  infrastructure: {parametersRef: {group: gateway.envoyproxy.io, kind: EnvoyProxy, name: proxy}}
  listeners: [{name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: shop}]}}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: ClientTrafficPolicy
metadata: {name: clients, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: web}]
  proxyProtocol: {forwardProtoConfig: {httpsDestinationPorts: [443], httpDestinationPorts: [80]}}
  connection: {connectionLimit: {value: 1000}}
  http2: {connectionKeepalive: {timeout: 3s}}
  tls: {session: {resumption: {stateless: {}}}, fingerprints: [JA3]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: plain, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [plain.example]
  rules: [{backendRefs: [{name: plain, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: pods, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [pods.example]
  rules: [{backendRefs: [{name: pods, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: checked, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [checked.example]
  rules: [{backendRefs: [{name: checked, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: far, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [far.example]
  rules: [{backendRefs: [{group: gateway.envoyproxy.io, kind: Backend, name: far}]}]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: BackendTrafficPolicy
metadata: {name: pods, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: pods}]
  routingType: Endpoint
  loadBalancer: {type: BackendUtilization, backendUtilization: {}}
  http2: {connectionKeepalive: {interval: 10s, timeout: 3s}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: BackendTrafficPolicy
metadata: {name: checked, namespace: shop}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: checked}]
  healthCheck: {active: {type: TCP}}
  timeout: {http: {maxConnectionDuration: 5m}}
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: Backend
metadata: {name: far, namespace: shop}
spec:
  endpoints: [{fqdn: {hostname: far.example.com, port: 443}}]
  tls: {wellKnownCACertificates: System, alpnProtocols: [h2, http/1.1]}
