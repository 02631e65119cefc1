idleTimeout: 10m
targetRefs: [{kind: HTTPRoute, name: app}]
