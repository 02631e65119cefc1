apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: web}
spec:
  clients:
    streamIdleTimeout: 5m     # limits silence, so a transfer that makes progress can take any time
  routeDefaults:
    http:
      retry: {attempts: 3}    # without `codes`, it repeats no POST after a reset
  requireGuards: true         # closes a route that has no guard, unless it is labelled public
