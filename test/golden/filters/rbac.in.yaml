rbac:
  policies: [{name: office, principals: [{cidr: 10.0.0.0/8}]}]
---
rbac:
  mode: AUDIT
  policies: [{name: near, principals: [{countries: [DE]}, {asns: [64496]}]}]
---
rbac:
  action: DENY
  policies:
  - name: admin
    permissions: [{pathPrefix: /admin, method: POST}, {path: /debug}, {header: {name: x-debug, value: "1"}}]
