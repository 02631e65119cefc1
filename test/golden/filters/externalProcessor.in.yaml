externalProcessor:
  backendRef: {name: server, port: 80}
---
externalProcessor:
  backendRef: {name: server, port: 80}
  allowPathChange: true
  bufferSize: 1Mi
  failureMode: Open
  request: {body: Buffered}
  response: {headers: Send, body: Streamed}
  timeout: 2s
targetRefs: [{kind: HTTPRoute, name: app}]
