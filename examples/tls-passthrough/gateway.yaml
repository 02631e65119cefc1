apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: gatewright
  listeners:
  - name: tls
    port: 8443
    protocol: TLS
    tls: {mode: Passthrough}
