# Address lists on a ListenerSet's TCP listener, on a route that is selected, and in the mesh, which closes the route.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: mesh, namespace: gatewright-system}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: mesh, namespace: gatewright-system}
spec: {mesh: {enabled: true}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: edge, namespace: shop}
spec:
  gatewayClassName: gatewright
  allowedListeners: {namespaces: {from: Same}}
  listeners: [{name: dns, port: 53, protocol: UDP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: more, namespace: shop}
spec:
  parentRef: {name: edge}
  listeners: [{name: db, port: 5432, protocol: TCP}]
---
apiVersion: v1
kind: Service
metadata: {name: db, namespace: shop}
spec: {clusterIP: 10.96.0.9, ports: [{name: tcp, port: 5432}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: db, namespace: shop}
spec:
  parentRefs: [{kind: ListenerSet, name: more}, {group: "", kind: Service, name: db, port: 5432}]
  rules: [{name: main, backendRefs: [{name: db, port: 5432}]}]
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: banned, namespace: shop}
spec:
  targetRefs: [{kind: Gateway, name: edge}]
  rbac: {action: DENY, policies: [{name: all}]}
  except: [{clientCIDRs: [192.0.2.0/24]}, {path: {value: /public}}]
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: office, namespace: shop}
spec:
  targetSelectors: [{kind: TCPRoute}]
  rbac: {policies: [{name: office, principals: [{cidr: 192.0.2.0/28}]}]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: audit, namespace: shop}
spec:
  targetRefs: [{kind: TCPRoute, name: db, sectionName: main}]
  rbac: {mode: AUDIT, policies: [{name: office, principals: [{cidr: 192.0.2.0/28}]}]}
