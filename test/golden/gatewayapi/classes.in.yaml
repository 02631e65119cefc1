# Classes of ours, good and bad, and one of somebody else.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: plain}
spec: {controllerName: gatewright.dev/gateway-controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: configured, generation: 4}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: mesh, namespace: gatewright-system}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: json}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: json, namespace: gatewright-system}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: missing}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: missing, namespace: gatewright-system}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: malformed}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: malformed, namespace: gatewright-system}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: elsewhere}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: mine, namespace: team-a}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: unset}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: mesh}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: wrong-kind}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: "", kind: ConfigMap, name: mesh, namespace: gatewright-system}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: foreign}
spec: {controllerName: example.com/another}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: mesh, namespace: gatewright-system, generation: 2}
spec: {telemetry: {accessLog: {format: "%REQ(:PATH)% %RESPONSE_CODE%"}}}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: json, namespace: gatewright-system}
spec: {telemetry: {accessLog: {path: /dev/null, json: {path: "%REQ(:PATH)%"}}}}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: malformed, namespace: gatewright-system}
spec: {telemetry: {accessLog: {format: x, json: {a: b}}}}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: mine, namespace: team-a}
spec: {telemetry: {accessLog: {path: /var/log/mine.log}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: plain, namespace: infra}
spec: {gatewayClassName: plain, listeners: [{name: web, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: configured, namespace: infra}
spec: {gatewayClassName: configured, listeners: [{name: web, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: json, namespace: infra}
spec: {gatewayClassName: json, listeners: [{name: web, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: missing, namespace: infra}
spec: {gatewayClassName: missing, listeners: [{name: web, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: foreign, namespace: infra}
spec: {gatewayClassName: foreign, listeners: [{name: web, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: no-class, namespace: infra}
spec: {gatewayClassName: not-there, listeners: [{name: web, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: partly-ours, namespace: infra}
spec:
  parentRefs: [{name: foreign}, {name: plain}, {name: missing}, {name: nowhere}, {group: "", kind: Service, name: app}]
  rules: [{}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: not-ours, namespace: infra}
spec: {parentRefs: [{name: foreign}], rules: [{}]}
---
# It was ours once: our entry goes, and theirs is none of our business.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: was-ours, namespace: infra}
spec: {parentRefs: [{name: foreign}], rules: [{}]}
status:
  parents:
  - controllerName: example.com/another
    parentRef: {name: foreign}
    conditions: [{type: Accepted, status: "True", reason: Accepted, message: "", lastTransitionTime: "2026-01-01T00:00:00Z"}]
  - controllerName: gatewright.dev/gateway-controller
    parentRef: {name: plain}
    conditions: [{type: Accepted, status: "True", reason: Accepted, message: "", lastTransitionTime: "2026-01-01T00:00:00Z"}]
