# One Service, policy and rule for each row of the table that is about backends. The bundles are made by the tests.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: BUNDLE
  namespace: gateway-conformance-infra
spec:
  parentRefs:
    - name: same-namespace
  hostnames:
    - abc.example.com
  rules:
    - matches: [{ path: { type: Exact, value: /BUNDLE } }]
      backendRefs: [{ name: BUNDLE, port: 443 }]
---
apiVersion: v1
kind: Service
metadata:
  name: BUNDLE
  namespace: gateway-conformance-infra
spec:
  selector:
    app: tls-backend
  ports:
    - name: https
      protocol: TCP
      appProtocol: HTTPS
      port: 443
      targetPort: 8443
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata:
  name: BUNDLE
  namespace: gateway-conformance-infra
spec:
  targetRefs:
    - group: ""
      kind: Service
      name: BUNDLE
  validation:
    hostname: abc.example.com
    TRUST: REFERENCE
