directResponse:
  status: 204
targetRefs: [{kind: HTTPRoute, name: app}]
---
directResponse:
  status: 503
  body: Back at noon
  contentType: text/html
  headers: [{name: retry-after, value: "60"}]
targetRefs: [{kind: HTTPRoute, name: app}]
