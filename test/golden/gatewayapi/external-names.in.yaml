# Backends that are names: out of the cluster, into it, and at a class that permits none.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec: {controllerName: gatewright.dev/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: strict}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: strict, namespace: gatewright-system}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: strict, namespace: gatewright-system}
spec: {backends: {externalNames: Deny}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: team-a}
spec: {gatewayClassName: gatewright, listeners: [{name: web, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: strict, namespace: team-a}
spec:
  gatewayClassName: strict
  listeners:
  - {name: web, port: 80, protocol: HTTP}
  - name: asking
    port: 81
    protocol: HTTP
    filters:
      requests: [{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {name: outside, port: 80}}}]
---
apiVersion: v1
kind: Service
metadata: {name: outside, namespace: team-a}
spec: {type: ExternalName, externalName: api.example.com}
---
apiVersion: v1
kind: Service
metadata: {name: inside, namespace: team-a}
spec: {type: ExternalName, externalName: db.other.svc.cluster.local}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: outside, namespace: team-a}
spec:
  parentRefs: [{name: gw}, {name: strict, sectionName: web}]
  rules: [{backendRefs: [{name: outside, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: inside, namespace: team-a}
spec:
  parentRefs: [{name: gw}]
  hostnames: [inside.example.com]
  rules: [{backendRefs: [{name: inside, port: 80}]}]
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XBackend
metadata: {name: partner, namespace: team-a}
spec: {type: ExternalHostname, externalHostname: {hostname: partner.example.com}, port: {number: 80}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: partner, namespace: team-a}
spec:
  parentRefs: [{name: gw}, {name: strict, sectionName: web}]
  rules:
  - matches: [{path: {value: /partner}}]
    backendRefs: [{group: gateway.networking.x-k8s.io, kind: XBackend, name: partner}]
