# Scripts that decide by metadata: that of an earlier script, and the claims of a JWT.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: chained, namespace: gateway-conformance-infra }
spec:
  parentRefs: [{ name: same-namespace }]
  rules:
    - matches: [{ path: { type: PathPrefix, value: /chained } }]
      backendRefs: [{ name: infra-backend-v1, port: 8080 }]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyExtensionPolicy
metadata: { name: chained, namespace: gateway-conformance-infra }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: chained }]
  lua:
    - type: Inline
      inline: |
        function envoy_on_request(h) h:streamInfo():dynamicMetadata():set("shop", "tier", "gold") end
    - type: Inline
      inline: |
        function envoy_on_request(h)
          local shop = h:streamInfo():dynamicMetadata():get("shop")
          h:headers():replace("x-tier", shop and shop.tier or "none")
        end
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: claims, namespace: gateway-conformance-infra }
spec:
  parentRefs: [{ name: same-namespace }]
  rules:
    - matches: [{ path: { type: PathPrefix, value: /claims } }]
      backendRefs: [{ name: infra-backend-v1, port: 8080 }]
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: { name: claims, namespace: gateway-conformance-infra }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: claims }]
  jwt:
    providers:
      - { name: corp, issuer: "https://issuer.example.com", localJWKS: { type: Inline, inline: '{"keys": []}' } }
---
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: EnvoyExtensionPolicy
metadata: { name: claims, namespace: gateway-conformance-infra }
spec:
  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: claims }]
  lua:
    - type: Inline
      inline: |
        function envoy_on_request(h)
          local all = h:streamInfo():dynamicMetadata():get("envoy.filters.http.jwt_authn")
          if all and all["corp"] then h:respond({[":status"] = "403"}, "suspended") end
        end
