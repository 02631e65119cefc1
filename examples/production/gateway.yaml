apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: gatewright
  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: web}}
  listeners:
  - {name: http, port: 8080, protocol: HTTP}
  - name: https
    port: 8443
    protocol: HTTPS
    hostname: localhost
    tls: {certificateRefs: [{name: web-tls}]}
