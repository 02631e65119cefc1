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
      name: keys--api-keys
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/keys
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: api
      except:
        - hostnames:
            - shop.example
          path:
            type: Exact
            value: /status
      apiKeyAuth:
        keysFrom:
          name: keys
        header: x-api-key
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: sso--oidc
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/sso
    spec:
      targetSelectors:
        - kind: HTTPRoute
          matchLabels:
            login: sso
      oidc:
        issuer: https://id.example.com
        clientIDFrom:
          name: client
        clientSecretFrom:
          name: client
        clientAuthentication: Basic
        scopes:
          - email
        callbackPath: /callback
        logoutPath: /logout
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: status--deny-1
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/status
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: api
          sectionName: status
      rbac:
        action: DENY
        policies:
          - name: deny-1
            principals:
              - cidr: 198.51.100.0/24
script: >
  #!/bin/sh

  # Adds the new Gateways to the parents of routes. Make the same change in the routes' charts. Arguments go to kubectl.

  set -e

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop api --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop wiki --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'
notes:
  - "SecurityPolicy a-later-one targetRefs: not served, SecurityPolicy shop/keys has HTTPRoute shop/api"
  - "Gateway web gatewayClassName: differs, GatewayClass eg is not in the input, so no EnvoyProxy of it applies"
  - "Gateway web gatewayClassName: same, Gateway shop/web-gatewright has the class gatewright-imported"
  - "SecurityPolicy keys replaced: decided, SecurityPolicy shop/status replaces it for shop.example/status; until you decide, these requests
    must pass both; decision: except"
  - "SecurityPolicy keys apiKeyAuth.credentialRefs[].name: same, apiKeyAuth"
  - "SecurityPolicy keys apiKeyAuth.extractFrom[].headers[]: same, apiKeyAuth"
  - "SecurityPolicy sso targetSelectors[].kind: same, targetSelectors for routes, and targetRefs for the Gateways and ListenerSets of the
    input"
  - "SecurityPolicy sso targetSelectors[].matchLabels: same, targetSelectors for routes, and targetRefs for the Gateways and ListenerSets of
    the input"
  - "SecurityPolicy sso oidc.provider.issuer: differs, oidc; users must log in once more. Only browsers get 302; other clients get 401.
    Set-Cookie has different names and comes with Cache-Control, and the login's cookies are removed from the Cookie header for backends"
  - "SecurityPolicy sso oidc.clientIDRef.name: same, oidc"
  - "SecurityPolicy sso oidc.clientIDRef.group: same, oidc"
  - "SecurityPolicy sso oidc.clientIDRef.kind: same, oidc"
  - "SecurityPolicy sso oidc.clientSecret.name: same, oidc"
  - "SecurityPolicy sso oidc.clientSecret.group: same, oidc"
  - "SecurityPolicy sso oidc.clientSecret.kind: same, oidc"
  - "SecurityPolicy sso oidc.scopes[]: same, oidc"
  - "SecurityPolicy sso oidc.redirectURL: differs, callbackPath; the scheme and the host are those that the browser has used"
  - "SecurityPolicy sso oidc.refreshToken: same, oidc"
  - "SecurityPolicy status authorization.defaultAction: same, rbac"
  - "SecurityPolicy status authorization.rules[].action: same, rbac"
  - "SecurityPolicy status authorization.rules[].principal.clientCIDRs[]: same, rbac"
