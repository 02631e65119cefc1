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
        - name: https
          port: 443
          protocol: HTTPS
          tls:
            certificateRefs:
              - name: shop
            options:
              gatewright.dev/min-version: "1.3"
              gatewright.dev/client-ca: ConfigMap/staff-ca
        - name: db
          port: 5432
          protocol: TCP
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
        tls:
          sessionResumption: Disabled
        trustedProxies:
          hops: 1
        bufferSize: 64Ki
        maxConnectionAge: 30m
      paths:
        escapedSlashes: KeepUnchanged
      routeDefaults:
        http:
          timeouts:
            request: 15s
        grpc:
          timeouts:
            request: 15s
      proxy:
        replicas: 3
        service:
          externalTrafficPolicy: Local
          annotations:
            service.beta.kubernetes.io/aws-load-balancer-scheme: internal
          type: LoadBalancer
      telemetry:
        accessLog:
          enabled: false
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
      name: db--allow
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/db
    spec:
      targetRefs:
        - kind: TCPRoute
          name: db
      rbac:
        action: ALLOW
        policies:
          - name: allow-1
            principals:
              - cidr: 10.2.0.0/16
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: office--allow
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/office
    spec:
      targetRefs:
        - kind: Gateway
          name: web-gatewright
          sectionName: https
      rbac:
        action: ALLOW
        policies:
          - name: allow-1
            principals:
              - cidr: 10.1.2.0/24
              - cidr: 10.0.0.0/8
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: office--deny-2
      namespace: shop
      annotations:
        gatewright.dev/imported-from: SecurityPolicy shop/office
    spec:
      targetRefs:
        - kind: Gateway
          name: web-gatewright
          sectionName: https
      except:
        - clientCIDRs:
            - 10.1.2.0/24
      rbac:
        action: DENY
        policies:
          - name: deny-1
            principals:
              - cidr: 10.1.0.0/16
script: >
  #!/bin/sh

  # Adds the new Gateways to the parents of routes. Make the same change in the routes' charts. Arguments go to kubectl.

  set -e

  kubectl "$@" patch tcproute.gateway.networking.k8s.io -n shop db --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","sectionName":"db"},{"name":"web-gatewright","sectionName":"db"}]}}'
notes:
  - "EnvoyProxy proxy annotations: differs, external-dns.alpha.kubernetes.io/hostname is left out, since the old load balancer still has
    that name or address"
  - "Gateway web addresses: differs, the old Gateway still uses these addresses, so the new Gateway gets different ones"
  - "Gateway web gatewayClassName: same, Gateway shop/web-gatewright has the class gatewright-imported"
  - "SecurityPolicy office replaced: decided, SecurityPolicy shop/db replaces it for its listener; until you decide, these requests must
    pass both; decision: except"
  - "SecurityPolicy office listeners: differs, its filters target single listeners of Gateway shop/web: import again when you add a listener"
  - "ClientTrafficPolicy clients clientIPDetection.xForwardedFor.numTrustedHops: same, clients.trustedProxies.hops"
  - "ClientTrafficPolicy clients connection.bufferLimit: same, clients.bufferSize"
  - "ClientTrafficPolicy clients connection.connectionLimit.maxConnectionDuration: differs, clients.maxConnectionAge; it has up to 10 %
    jitter, and is only for HTTP"
  - "ClientTrafficPolicy clients path.escapedSlashesAction: same, paths.escapedSlashes"
  - "ClientTrafficPolicy clients tls.minVersion: same, options of the listener"
  - "ClientTrafficPolicy clients tls.clientValidation.caCertificateRefs[].kind: same, the option client-ca"
  - "ClientTrafficPolicy clients tls.clientValidation.caCertificateRefs[].name: same, the option client-ca"
  - "EnvoyProxy proxy provider.type: same, the Gateway's MeshConfig"
  - "EnvoyProxy proxy provider.kubernetes.envoyDeployment.replicas: same, proxy"
  - "EnvoyProxy proxy provider.kubernetes.envoyService.annotations: same, proxy.service"
  - "EnvoyProxy proxy provider.kubernetes.envoyService.externalTrafficPolicy: same, proxy.service"
  - "EnvoyProxy proxy provider.kubernetes.envoyService.type: same, proxy.service"
  - "EnvoyProxy proxy telemetry.accessLog.disable: same, no access log"
  - "SecurityPolicy db authorization.rules[].action: same, rbac"
  - "SecurityPolicy db authorization.rules[].principal.clientCIDRs[]: same, rbac"
  - "SecurityPolicy db authorization.defaultAction: same, rbac"
  - "SecurityPolicy office authorization.rules[].action: same, rbac"
  - "SecurityPolicy office authorization.rules[].principal.clientCIDRs[]: same, rbac"
  - "SecurityPolicy office authorization.defaultAction: same, rbac"
