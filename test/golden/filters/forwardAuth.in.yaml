forwardAuth:
  backendRef: {name: server, port: 80}
---
forwardAuth:
  backendRef: {name: server, port: 80}
  host: auth.example.com
  method: GET
  path: /verify
  responseHeaders: [x-user]
  setHeaders: [{name: x-shop, value: a}]
  signInURL: https://auth.example.com/start
  timeout: 2s
