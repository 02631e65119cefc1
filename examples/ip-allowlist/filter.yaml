apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: office-only}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  rbac:
    action: ALLOW
    policies:
    - name: office
      principals: [{cidr: 192.0.2.0/24}, {cidr: "2001:db8::/32"}]
