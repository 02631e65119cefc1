apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: gatewright
  listeners:
  - name: shop
    port: 8443
    protocol: HTTPS
    hostname: shop.example.com
    tls: {certificateRefs: [{name: shop-tls}]}
  - name: others
    port: 8443
    protocol: HTTPS
    hostname: "*.example.org"
    tls: {certificateRefs: [{name: blog-tls}, {name: wiki-tls}]}
