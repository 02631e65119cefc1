apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: BUNDLE
  namespace: gateway-conformance-infra
spec:
  gatewayClassName: "{GATEWAY_CLASS_NAME}"
  tls:
    frontend:
      default:
        validation:
          TRUST: REFERENCE
  listeners:
    - name: https
      port: 443
      protocol: HTTPS
      hostname: example.org
      tls:
        certificateRefs:
          - name: tls-validity-checks-certificate
    - name: https-other-host
      port: 443
      protocol: HTTPS
      hostname: "*.example.org"
      tls:
        certificateRefs:
          - name: tls-validity-checks-certificate
    - name: https-other-port
      port: 8443
      protocol: HTTPS
      hostname: example.org
      tls:
        certificateRefs:
          - name: tls-validity-checks-certificate
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: BUNDLE
  namespace: gateway-conformance-infra
spec:
  parentRefs:
    - name: BUNDLE
  rules:
    - backendRefs:
        - name: infra-backend-v1
          port: 8080
