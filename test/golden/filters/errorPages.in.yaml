errorPages:
  backendRef: {name: server, port: 80}
  statuses: [404]
---
errorPages:
  backendRef: {name: server, port: 80}
  statuses: [502, 503]
  host: errors.example.com
  path: /sorry
  setHeaders: [{name: x-shop, value: a}]
  timeout: 2s
---
errorPages:
  backendRef: {name: server, port: 80}
  statuses: [404]
  statusCode: 200
