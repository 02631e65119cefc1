manifests:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: BackendTLSPolicy
    metadata:
      name: payments--backend
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Backend shop/payments
    spec:
      targetRefs:
        - group: ""
          kind: Service
          name: payments--backend
      validation:
        hostname: api.payments.example
        wellKnownCACertificates: System
  - apiVersion: v1
    kind: Service
    metadata:
      name: payments--backend
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Backend shop/payments
    spec:
      type: ExternalName
      externalName: api.payments.example
      ports:
        - name: backend
          port: 443
  - apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata:
      name: nas--backend-1
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Backend shop/nas
      labels:
        kubernetes.io/service-name: nas--backend
    addressType: IPv4
    ports:
      - name: backend
        port: 5001
    endpoints:
      - addresses:
          - 192.0.2.7
  - apiVersion: v1
    kind: Service
    metadata:
      name: nas--backend
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Backend shop/nas
    spec:
      clusterIP: None
      ports:
        - name: backend
          port: 5001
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
      backends:
        unverifiedTLS: Allow
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: login--basic-auth
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/login
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: mixed-gatewright
      basicAuth:
        usersFrom:
          name: users
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: mixed--closed
      namespace: shop
      annotations:
        gatewright.dev/imported-from: HTTPRoute shop/mixed
    spec:
      rbac:
        action: DENY
        policies:
          - name: not-imported
  - apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata:
      name: mixed-gatewright
      namespace: shop
      annotations:
        gatewright.dev/imported-from: HTTPRoute shop/mixed
    spec:
      parentRefs:
        - name: web-gatewright
          namespace: shop
      hostnames:
        - shop.example
      rules:
        - matches:
            - path:
                value: /robots.txt
          filters:
            - type: ExtensionRef
              extensionRef:
                group: config.aether.io
                kind: HTTPFilter
                name: robots--response
        - matches:
            - path:
                value: /pay
          filters:
            - type: ExtensionRef
              extensionRef:
                group: config.aether.io
                kind: HTTPFilter
                name: to-backend--rewrite
            - type: ExtensionRef
              extensionRef:
                group: config.aether.io
                kind: HTTPFilter
                name: to-backend--credential
            - type: URLRewrite
              urlRewrite:
                hostname: api.payments.example
          backendRefs:
            - name: payments--backend
              port: 443
        - matches:
            - path:
                value: /nas
          backendRefs:
            - name: nas--backend
              port: 5001
        - matches:
            - path:
                value: /any
          filters:
            - type: ExtensionRef
              extensionRef:
                group: config.aether.io
                kind: HTTPFilter
                name: mixed--closed
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: robots--response
      namespace: shop
      annotations:
        gatewright.dev/imported-from: HTTPRouteFilter shop/robots
    spec:
      directResponse:
        status: 200
        contentType: text/plain
        body: "Disallow: /"
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: to-backend--credential
      namespace: shop
      annotations:
        gatewright.dev/imported-from: HTTPRouteFilter shop/to-backend
    spec:
      filter: envoy.filters.http.header_mutation
      typedConfig:
        "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute
        mutations:
          requestMutations:
            - append:
                header:
                  key: Authorization
                appendAction: OVERWRITE_IF_EXISTS_OR_ADD
      valuesFrom:
        - field: mutations.requestMutations[0].append.header.value
          name: token
          key: credential
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: to-backend--rewrite
      namespace: shop
      annotations:
        gatewright.dev/imported-from: HTTPRouteFilter shop/to-backend
    spec:
      pathRewrite:
        pattern: ^/pay/(.*)$
        replacement: /$1
  - apiVersion: config.aether.io/v1
    kind: ServicePolicy
    metadata:
      name: nas--backend--imported-fa46f4b1
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Backend shop/nas
    spec:
      targetRefs:
        - name: nas--backend
      unverifiedTLS: {}
script: >
  #!/bin/sh

  # Adds the new Gateways to the parents of routes. Make the same change in the routes' charts. Arguments go to kubectl.

  set -e

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop plain --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'
notes:
  - "Gateway web gatewayClassName: differs, GatewayClass eg is not in the input, so no EnvoyProxy of it applies"
  - "Gateway web gatewayClassName: same, Gateway shop/web-gatewright has the class gatewright-imported"
  - "Backend any type: blocked, Gatewright does not forward to the host that a client names"
  - "HTTPRoute mixed rules[].backendRefs[].name: blocked, Backend shop/any is not converted"
  - "HTTPRoute mixed rules: differs, it uses objects or header commands of Envoy Gateway, so the new Gateway serves the copy
    mixed-gatewright: edit that too when you edit this route"
  - "Backend nas endpoints[].ip.address: same, a Service"
  - "Backend nas endpoints[].ip.port: same, a Service"
  - "Backend nas tls.insecureSkipVerify: same, unverifiedTLS of a ServicePolicy"
  - "Backend payments endpoints[].fqdn.hostname: same, a Service"
  - "Backend payments endpoints[].fqdn.port: same, a Service"
  - "Backend payments tls.wellKnownCACertificates: same, a BackendTLSPolicy"
  - "HTTPRouteFilter robots directResponse.contentType: same, directResponse"
  - "HTTPRouteFilter robots directResponse.body.type: differs, directResponse; commands such as %REQ()% stay text"
  - "HTTPRouteFilter robots directResponse.body.inline: differs, directResponse; commands such as %REQ()% stay text"
  - "HTTPRouteFilter to-backend urlRewrite.hostname.type: same, URLRewrite, if the rule's backend is a Backend with one name"
  - "HTTPRouteFilter to-backend urlRewrite.path.type: same, pathRewrite"
  - "HTTPRouteFilter to-backend urlRewrite.path.replaceRegexMatch.pattern: differs, pathRewrite; only the first match in a path is replaced"
  - "HTTPRouteFilter to-backend urlRewrite.path.replaceRegexMatch.substitution: same, pathRewrite"
  - "HTTPRouteFilter to-backend credentialInjection.overwrite: differs, header_mutation; write each % in the Secret as %%, or use
    backendCredential"
  - "HTTPRouteFilter to-backend credentialInjection.credential.valueRef.name: differs, header_mutation; write each % in the Secret as %%, or
    use backendCredential"
  - "SecurityPolicy login basicAuth.users.name: same, basicAuth"
  - "SecurityPolicy login basicAuth.users.group: same, basicAuth"
  - "SecurityPolicy login basicAuth.users.kind: same, basicAuth"
