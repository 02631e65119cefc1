pathRewrite:
  pattern: ^/old/(.*)$
  replacement: /new/$1
targetRefs: [{kind: HTTPRoute, name: app}]
