# Who is asked is the suite's echo server, which answers with the headers that x-echo-set-header names, and below /status with that status.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: listener-filters
  namespace: gateway-conformance-infra
spec:
  gatewayClassName: "{GATEWAY_CLASS_NAME}"
  allowedListeners: { namespaces: { from: Same } }
  listeners:
    - name: claims
      port: 80
      protocol: HTTP
      hostname: claims.example.com
      filters:
        requests:
          - type: ExternalAuth
            externalAuth:
              protocol: HTTP
              backendRef: { name: infra-backend-v1, port: 8080 }
              http:
                allowedHeaders: [x-echo-set-header]
                allowedResponseHeaders: [x-tenant]
    - name: in-order
      port: 80
      protocol: HTTP
      hostname: in-order.example.com
      filters:
        requests:
          - &first
            type: ExternalAuth
            externalAuth:
              protocol: HTTP
              backendRef: { name: infra-backend-v1, port: 8080 }
              http:
                allowedHeaders: [x-echo-set-header]
                allowedResponseHeaders: [x-echo-set-header]
          - &second
            type: ExternalAuth
            externalAuth:
              protocol: HTTP
              backendRef: { name: infra-backend-v1, port: 8080 }
              http:
                allowedHeaders: [x-echo-set-header]
                allowedResponseHeaders: [x-tenant]
    - name: reversed
      port: 80
      protocol: HTTP
      hostname: reversed.example.com
      filters:
        requests: [*second, *first]
    - name: denied
      port: 80
      protocol: HTTP
      hostname: denied.example.com
      filters:
        requests:
          - type: ExternalAuth
            externalAuth:
              protocol: HTTP
              backendRef: { name: infra-backend-v1, port: 8080 }
              http: { path: /status }
          - type: ExternalAuth
            externalAuth:
              protocol: HTTP
              backendRef: { name: infra-backend-v1, port: 8080 }
              http: { path: /never }
    - name: plain
      port: 80
      protocol: HTTP
      hostname: "*.example.com"
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata:
  name: listener-filters
  namespace: gateway-conformance-infra
spec:
  parentRef: { name: listener-filters }
  listeners:
    - name: set
      port: 80
      protocol: HTTP
      hostname: set.example.com
      filters:
        requests:
          - type: ExternalAuth
            externalAuth:
              protocol: HTTP
              backendRef: { name: infra-backend-v1, port: 8080 }
              http:
                allowedHeaders: [x-echo-set-header]
                allowedResponseHeaders: [x-echo-set-header]
          - type: ExternalAuth
            externalAuth:
              protocol: HTTP
              backendRef: { name: infra-backend-v1, port: 8080 }
              http:
                allowedHeaders: [x-echo-set-header]
                allowedResponseHeaders: [x-tenant]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: listener-filters
  namespace: gateway-conformance-infra
spec:
  parentRefs:
    - name: listener-filters
    - { group: gateway.networking.k8s.io, kind: ListenerSet, name: listener-filters }
  rules:
    - matches: [{ headers: [{ name: x-tenant, value: gold }] }]
      backendRefs: [{ name: infra-backend-v2, port: 8080 }]
    - backendRefs: [{ name: infra-backend-v3, port: 8080 }]
