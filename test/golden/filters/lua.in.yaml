lua:
  inlineCode: function envoy_on_response(handle) end
---
lua:
  inlineCode: function envoy_on_request(handle) handle:body() end
  allowPathChange: true
  bufferSize: 1Mi
  backendRefs: [{name: server, port: 80}]
targetRefs: [{kind: HTTPRoute, name: app}]
