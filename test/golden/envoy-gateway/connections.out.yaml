manifests:
  - apiVersion: gateway.networking.k8s.io/v1
    kind: BackendTLSPolicy
    metadata:
      name: far--backend
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Backend shop/far
    spec:
      targetRefs:
        - group: ""
          kind: Service
          name: far--backend
      validation:
        hostname: far.example.com
        wellKnownCACertificates: System
  - apiVersion: v1
    kind: Service
    metadata:
      name: far--backend
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Backend shop/far
    spec:
      type: ExternalName
      externalName: far.example.com
      ports:
        - name: backend
          port: 443
  - apiVersion: gateway.networking.k8s.io/v1
    kind: Gateway
    metadata:
      name: web-gatewright
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Gateway shop/web
    spec:
      gatewayClassName: gatewright-imported
      infrastructure:
        parametersRef:
          group: config.aether.io
          kind: MeshConfig
          name: web-gatewright
      listeners:
        - name: https
          port: 443
          protocol: HTTPS
          tls:
            certificateRefs:
              - name: shop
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
        tls:
          sessionResumption: Enabled
        httpsPorts:
          - 443
        maxConnections: 1000
        tlsFingerprints: true
        proxyProtocol: Required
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
  - apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata:
      name: far-gatewright
      namespace: shop
      annotations:
        gatewright.dev/imported-from: HTTPRoute shop/far
    spec:
      parentRefs:
        - name: web-gatewright
      hostnames:
        - far.example
      rules:
        - backendRefs:
            - name: far--backend
              port: 443
  - apiVersion: config.aether.io/v1
    kind: ServicePolicy
    metadata:
      name: checked--imported
      namespace: shop
      annotations:
        gatewright.dev/imported-from: BackendTrafficPolicy shop/checked
    spec:
      targetRefs:
        - name: checked
      maxConnectionAge: 5m
      routeTo: ClusterIP
  - apiVersion: config.aether.io/v1
    kind: ServicePolicy
    metadata:
      name: far--backend--imported-863e2b68
      namespace: shop
      annotations:
        gatewright.dev/imported-from: Backend shop/far
    spec:
      targetRefs:
        - name: far--backend
      protocol: Auto
  - apiVersion: config.aether.io/v1
    kind: ServicePolicy
    metadata:
      name: plain--imported
      namespace: shop
      annotations:
        gatewright.dev/imported-from: EnvoyProxy shop/proxy
    spec:
      targetRefs:
        - name: plain
      routeTo: ClusterIP
  - apiVersion: config.aether.io/v1
    kind: ServicePolicy
    metadata:
      name: pods--imported
      namespace: shop
      annotations:
        gatewright.dev/imported-from: BackendTrafficPolicy shop/pods
    spec:
      targetRefs:
        - name: pods
      loadBalancing:
        algorithm: BackendUtilization
      http2:
        pingInterval: 10s
        pingTimeout: 3s
script: >
  #!/bin/sh

  # Adds the new Gateways to the parents of routes. Make the same change in the routes' charts. Arguments go to kubectl.

  set -e

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop checked --type merge -p
  '{"spec":{"parentRefs":[{"name":"web"},{"name":"web-gatewright"}]}}'

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop pods --type merge -p
  '{"spec":{"parentRefs":[{"name":"web"},{"name":"web-gatewright"}]}}'

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop plain --type merge -p
  '{"spec":{"parentRefs":[{"name":"web"},{"name":"web-gatewright"}]}}'
notes:
  - "Gateway web gatewayClassName: same, Gateway shop/web-gatewright has the class gatewright-imported"
  - "HTTPRoute far rules: differs, it uses objects or header commands of Envoy Gateway, so the new Gateway serves the copy far-gatewright:
    edit that too when you edit this route"
  - "BackendTrafficPolicy checked healthCheck: decide, healthCheck is left out: with routingType: Service, Envoy connects to the cluster IP
    and does not see single pods"
  - "BackendTrafficPolicy checked backends: differs, the Services of the routes in the input get a ServicePolicy: import again when you add
    a route"
  - "EnvoyProxy proxy backends: differs, the Services of the routes in the input get a ServicePolicy: import again when you add a route"
  - "BackendTrafficPolicy pods backends: differs, the Services of the routes in the input get a ServicePolicy: import again when you add a
    route"
  - "Backend far endpoints[].fqdn.hostname: same, a Service"
  - "Backend far endpoints[].fqdn.port: same, a Service"
  - "Backend far tls.wellKnownCACertificates: same, a BackendTLSPolicy"
  - "Backend far tls.alpnProtocols: differs, protocol of a ServicePolicy; only h2 and http/1.1 count"
  - "BackendTrafficPolicy checked healthCheck.active.type: no effect, healthCheck is not converted"
  - "BackendTrafficPolicy checked healthCheck.active.healthyThreshold: no effect, healthCheck is not converted"
  - "BackendTrafficPolicy checked healthCheck.active.interval: no effect, healthCheck is not converted"
  - "BackendTrafficPolicy checked healthCheck.active.timeout: no effect, healthCheck is not converted"
  - "BackendTrafficPolicy checked healthCheck.active.unhealthyThreshold: no effect, healthCheck is not converted"
  - "BackendTrafficPolicy checked timeout.http.maxConnectionDuration: same, maxConnectionAge"
  - "BackendTrafficPolicy pods routingType: same, routeTo"
  - "BackendTrafficPolicy pods loadBalancer.type: same, loadBalancing.algorithm"
  - "BackendTrafficPolicy pods loadBalancer.backendUtilization: differs, only the load reports in responses are used, with fixed periods,
    and clients get Endpoint-Load-Metrics too"
  - "BackendTrafficPolicy pods http2.connectionKeepalive: differs, http2; only interval and timeout are imported"
  - "ClientTrafficPolicy clients proxyProtocol.forwardProtoConfig.httpsDestinationPorts: same, clients.httpsPorts"
  - "ClientTrafficPolicy clients proxyProtocol.forwardProtoConfig.httpDestinationPorts: differs, all other ports have the scheme of their
    listener"
  - "ClientTrafficPolicy clients connection.connectionLimit.value: same, clients.maxConnections"
  - "ClientTrafficPolicy clients http2.connectionKeepalive: differs, clients.http2; only interval and timeout are imported"
  - "ClientTrafficPolicy clients tls.session.resumption.stateless: differs, clients.tls.sessionResumption; both tickets and IDs resume
    sessions, unless the port verifies client certificates"
  - "ClientTrafficPolicy clients tls.fingerprints: differs, clients.tlsFingerprints; all listeners compute both JA3 and JA4"
  - "EnvoyProxy proxy routingType: differs, routeTo: ClusterIP, for the Services of the routes in the input"
