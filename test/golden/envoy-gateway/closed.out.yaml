manifests:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: Gateway
    metadata:
      name: web-gatewright
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Gateway shop/web
    spec:
      gatewayClassName: gatewright-imported
      listeners:
        - name: http
          port: 80
          protocol: HTTP
          allowedRoutes:
            namespaces:
              from: All
      infrastructure:
        parametersRef:
          group: config.aether.io
          kind: MeshConfig
          name: web-gatewright
  - apiVersion: config.aether.io/v1
    kind: MeshConfig
    metadata:
      name: web-gatewright
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Gateway shop/web
    spec:
      clients:
        headersWithUnderscores: Reject
        errorPage: false
      paths:
        escapedSlashes: UnescapeAndRedirect
      routeDefaults:
        http:
          timeouts:
            request: 15s
        grpc:
          timeouts:
            request: 15s
      proxy:
        service:
          externalTrafficPolicy: Local
      telemetry:
        accessLog:
          json: 23
  - apiVersion: gateway.networking.k8s.io/v1
    kind: GatewayClass
    metadata:
      name: gatewright-imported
    spec:
      controllerName: gatewright.dev/gateway-controller
      parametersRef:
        group: config.aether.io
        kind: MeshConfig
        name: gatewright-imported
        namespace: gatewright-system
  - apiVersion: config.aether.io/v1
    kind: MeshConfig
    metadata:
      name: gatewright-imported
      namespace: gatewright-system
    spec:
      extensionFilters:
        order:
          - envoy.filters.http.health_check
          - envoy.filters.http.fault
          - envoy.filters.http.csrf
          - envoy.filters.http.api_key_auth
          - envoy.filters.http.basic_auth
          - envoy.filters.http.jwt_authn
          - envoy.filters.http.rbac
          - envoy.filters.http.local_ratelimit
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: cel--closed
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/cel
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: cel
      rbac:
        action: DENY
        policies:
          - name: not-imported
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: plugin--closed
      namespace: shop
      annotations:
        gatewright.dev/imported-from: EnvoyExtensionPolicy shop/plugin
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: plugin
      rbac:
        action: DENY
        policies:
          - name: not-imported
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: ungranted--closed
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/ungranted
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: ungranted
      rbac:
        action: DENY
        policies:
          - name: not-imported
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: unknown--closed
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/unknown
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: unknown
      rbac:
        action: DENY
        policies:
          - name: not-imported
script: >
  #!/bin/sh

  # Adds the new Gateways to the parents of routes. Make the same change in the routes' charts. Arguments go to kubectl.

  set -e

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop cel --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop opened --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop plugin --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop ungranted --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop unknown --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'
notes:
  - "Gateway web gatewayClassName: differs, GatewayClass eg is not in the input, so no EnvoyProxy of it applies"
  - "Gateway web gatewayClassName: same, Gateway shop/web-gatewright has the class gatewright-imported"
  - "EnvoyPatchPolicy patch jsonPatches: decide, it is left out: Gatewright does not patch Envoy's configuration: write an HTTPFilter or a
    setting in its place"
  - "SecurityPolicy cel authorization.rules[].cel: blocked, rbac has no CEL conditions"
  - "SecurityPolicy opened authorization.rules[].cel: decided, rbac has no CEL conditions; decision: open"
  - "SecurityPolicy ungranted basicAuth.users.namespace: blocked, no ReferenceGrant in the input allows Secret other/users"
  - "SecurityPolicy unknown basicAuth.secondFactor: blocked, Envoy Gateway 1.10 has no such field or value"
  - "EnvoyExtensionPolicy plugin wasm: blocked, a TrafficExtension can run a plugin only for a whole Gateway that it names, or for a Service"
  - "EnvoyExtensionPolicy plugin wasm[].code.type: no effect, wasm is not converted"
  - "EnvoyExtensionPolicy plugin wasm[].code.image.url: no effect, wasm is not converted"
  - "SecurityPolicy cel authorization.defaultAction: no effect, authorization is not converted"
  - "SecurityPolicy cel authorization.rules[].action: no effect, authorization is not converted"
  - "SecurityPolicy opened authorization.defaultAction: no effect, authorization is not converted"
  - "SecurityPolicy opened authorization.rules[].action: no effect, authorization is not converted"
  - "SecurityPolicy ungranted basicAuth.users.name: no effect, basicAuth is not converted"
  - "SecurityPolicy ungranted basicAuth.users.group: no effect, basicAuth is not converted"
  - "SecurityPolicy ungranted basicAuth.users.kind: no effect, basicAuth is not converted"
  - "SecurityPolicy unknown basicAuth.users.name: no effect, basicAuth is not converted"
  - "SecurityPolicy unknown basicAuth.users.group: no effect, basicAuth is not converted"
  - "SecurityPolicy unknown basicAuth.users.kind: no effect, basicAuth is not converted"
