# The objects around each filter of this folder.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: class, namespace: gatewright-system}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: class, namespace: gatewright-system}
spec:
  trafficExtensions: {luaNamespaces: [shop]}
  modules:
    enabled: true
    registered:
    - name: greeter
      url: https://example.com/greeter.so
      sha256: abababababababababababababababababababababababababababababababab
      filterName: greeter
      namespaces: [shop]
  geoIP:
    countryDatabase: {url: "https://geo.example.com/country.mmdb"}
    asnDatabase: {url: "https://geo.example.com/asn.mmdb"}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: gatewright, listeners: [{name: http, port: 80, protocol: HTTP}]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  parentRefs: [{name: web}]
  hostnames: [shop.example.com]
  rules: [{backendRefs: [{name: app, port: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: server, namespace: shop}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: gatewright-ratelimit, namespace: gatewright-system}
spec: {ports: [{port: 8081}]}
