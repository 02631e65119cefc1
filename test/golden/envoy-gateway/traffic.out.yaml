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
            request: 10m
          retry:
            attempts: 3
            codes:
              - 502
              - 503
              - 504
        grpc:
          timeouts:
            request: 10m
          retry:
            attempts: 3
            codes:
              - 502
              - 503
              - 504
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
        allowed:
          - envoy.filters.http.api_key_auth
          - envoy.filters.http.bandwidth_limit
          - envoy.filters.http.basic_auth
          - envoy.filters.http.body_size_limit
          - envoy.filters.http.cdn_loop
          - envoy.filters.http.compressor
          - envoy.filters.http.cors
          - envoy.filters.http.csrf
          - envoy.filters.http.grpc_http1_bridge
          - envoy.filters.http.grpc_http1_reverse_bridge
          - envoy.filters.http.grpc_stats
          - envoy.filters.http.grpc_web
          - envoy.filters.http.header_mutation
          - envoy.filters.http.header_to_metadata
          - envoy.filters.http.ip_tagging
          - envoy.filters.http.jwt_authn
          - envoy.filters.http.local_ratelimit
          - envoy.filters.http.rbac
          - envoy.filters.http.set_filter_state
          - envoy.filters.http.set_metadata
          - envoy.filters.http.buffer
          - envoy.filters.http.ext_proc
          - envoy.filters.http.ratelimit
      trafficExtensions:
        luaNamespaces:
          - shop
        wasmNamespaces:
          - shop
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: all--brotli
      namespace: shop
      annotations:
        gatewright.dev/imported-from: BackendTrafficPolicy shop/all
    spec:
      targetRefs:
        - kind: Gateway
          name: web-gatewright
      except:
        - routes:
            - kind: HTTPRoute
              namespace: shop
              name: upload
      compression:
        algorithm: Brotli
        minSize: 30
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: code--ext-proc-1
      namespace: shop
      annotations:
        gatewright.dev/imported-from: EnvoyExtensionPolicy shop/code
    spec:
      targetRefs:
        - kind: Gateway
          name: web-gatewright
      filter: envoy.filters.http.ext_proc
      typedConfig:
        "@type": type.googleapis.com/envoy.extensions.filters.http.ext_proc.v3.ExternalProcessor
        processingMode:
          requestHeaderMode: SEND
          requestBodyMode: BUFFERED
          responseHeaderMode: SKIP
      backendRef:
        name: processor
        port: 9002
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: code--lua-1
      namespace: shop
      annotations:
        gatewright.dev/imported-from: EnvoyExtensionPolicy shop/code
    spec:
      targetRefs:
        - kind: Gateway
          name: web-gatewright
      lua:
        inlineCode: function envoy_on_request(handle) end
  - apiVersion: extensions.istio.io/v1alpha1
    kind: TrafficExtension
    metadata:
      name: code--wasm-1
      namespace: shop
      annotations:
        gatewright.dev/imported-from: EnvoyExtensionPolicy shop/code
    spec:
      targetRefs:
        - group: gateway.networking.k8s.io
          kind: Gateway
          name: web-gatewright
      phase: AUTHZ
      priority: 1
      wasm:
        url: registry.example/waf:1
        pluginName: waf
        pluginConfigText: '{"mode":"block"}'
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: upload--buffer
      namespace: shop
      annotations:
        gatewright.dev/imported-from: BackendTrafficPolicy shop/upload
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: upload
      filter: envoy.filters.http.buffer
      typedConfig:
        "@type": type.googleapis.com/envoy.extensions.filters.http.buffer.v3.BufferPerRoute
        buffer:
          maxRequestBytes: 1048576
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: upload--global-limit-1
      namespace: shop
      annotations:
        gatewright.dev/imported-from: BackendTrafficPolicy shop/upload
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: upload
      filter: envoy.filters.http.ratelimit
      typedConfig:
        "@type": type.googleapis.com/envoy.extensions.filters.http.ratelimit.v3.RateLimit
        domain: gatewright
        enableXRatelimitHeaders: DRAFT_VERSION_03
        enableRetryAfterHeader: true
        disableXEnvoyRatelimitedHeader: true
        rateLimits:
          - actions:
              - requestHeaders:
                  descriptorKey: rule0-0-0
                  headerName: x-user
              - remoteAddressMatch:
                  descriptorKey: rule0-0-1
                  descriptorValue: "%ROUTE_NAME%"
                  addressMatcher:
                    ranges:
                      - addressPrefix: 0.0.0.0
                        prefixLen: 0
                      - addressPrefix: "::"
                        prefixLen: 0
            limit:
              rateLimit:
                requestsPerUnit: 100
                unit: DAY
      backendRef:
        namespace: gatewright-system
        name: gatewright-ratelimit
        port: 8081
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: upload--idle-timeout
      namespace: shop
      annotations:
        gatewright.dev/imported-from: BackendTrafficPolicy shop/upload
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: upload
      idleTimeout: 1m
  - apiVersion: config.aether.io/v1
    kind: HTTPFilter
    metadata:
      name: upload--local-limit
      namespace: shop
      annotations:
        gatewright.dev/imported-from: BackendTrafficPolicy shop/upload
    spec:
      targetRefs:
        - kind: HTTPRoute
          name: upload
      localRateLimit:
        requests: 5
        per: 1m
  - apiVersion: gateway.networking.k8s.io/v1
    kind: ReferenceGrant
    metadata:
      name: gatewright-ratelimit--service-for-httpfilter--shop
      namespace: gatewright-system
    spec:
      from:
        - group: config.aether.io
          kind: HTTPFilter
          namespace: shop
      to:
        - group: ""
          kind: Service
          name: gatewright-ratelimit
  - apiVersion: config.aether.io/v1
    kind: ServicePolicy
    metadata:
      name: home--imported
      namespace: shop
      annotations:
        gatewright.dev/imported-from: BackendTrafficPolicy shop/all
    spec:
      targetRefs:
        - name: home
      loadBalancing:
        algorithm: Maglev
        hashAcrossBackends: true
        hashBy:
          - type: ClientAddress
      healthCheck:
        timeout: 5s
        http:
          path: /healthz
        healthyThreshold: 1
        interval: 3s
        unhealthyThreshold: 3
  - apiVersion: config.aether.io/v1
    kind: ServicePolicy
    metadata:
      name: upload--imported
      namespace: shop
      annotations:
        gatewright.dev/imported-from: BackendTrafficPolicy shop/upload
    spec:
      targetRefs:
        - name: upload
      connectTimeout: 2s
script: >
  #!/bin/sh

  # Adds the new Gateways to the parents of routes. Make the same change in the routes' charts. Arguments go to kubectl.

  set -e

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop upload --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'

  kubectl "$@" patch httproute.gateway.networking.k8s.io -n shop home --type merge -p
  '{"spec":{"parentRefs":[{"name":"web","namespace":"shop"},{"name":"web-gatewright","namespace":"shop"}]}}'
notes:
  - "Gateway web gatewayClassName: differs, GatewayClass eg is not in the input, so no EnvoyProxy of it applies"
  - "Gateway web gatewayClassName: same, Gateway shop/web-gatewright has the class gatewright-imported"
  - "Gateway web timeout: differs, rules without timeouts get 10m, not 15s, since a policy gives that to some of them"
  - "BackendTrafficPolicy upload retry: differs, its rules get the retry of BackendTrafficPolicy shop/all"
  - "BackendTrafficPolicy upload rateLimit.global.rules[].clientSelectors[].headers: decided, it runs before extensions, so it sees what the
    client has sent; decision: ignore"
  - "EnvoyExtensionPolicy code extProc[].processingMode.request: decide, the processor runs after all guards, and cannot change the host,
    the path or forwarding headers"
  - "BackendTrafficPolicy all backends: differs, the Services of the routes in the input get a ServicePolicy: import again when you add a
    route"
  - "BackendTrafficPolicy upload backends: differs, the Services of the routes in the input get a ServicePolicy: import again when you add a
    route"
  - "BackendTrafficPolicy all compressor[].type: differs, compression; Envoy prefers Brotli, uses Zstd only if it knows the length, and
    passes Accept-Encoding on. Envoy's own error responses get no Vary"
  - "BackendTrafficPolicy all compressor[].brotli: differs, the library's default settings apply"
  - "BackendTrafficPolicy all retry.numRetries: same, routeDefaults of the Gateway"
  - "BackendTrafficPolicy all retry.retryOn.triggers[]: decide, failed connections are always retried, and resets only for safe methods"
  - "BackendTrafficPolicy all loadBalancer.type: differs, loadBalancing; hash keys may move to other pods once, at the migration"
  - "BackendTrafficPolicy all loadBalancer.consistentHash: differs, loadBalancing.hashBy; a cookie with a ttl becomes a session, whose
    Set-Cookie has another value and Gatewright's attributes"
  - "BackendTrafficPolicy all healthCheck.active.type: decide, healthCheck; unhealthy endpoints get no requests, even if all are unhealthy"
  - "BackendTrafficPolicy all healthCheck.active.timeout: decide, healthCheck; it is at most 5s"
  - "BackendTrafficPolicy all healthCheck.active.http.path: decide, healthCheck.http; without expectedStatuses, 200 to 399 pass"
  - "BackendTrafficPolicy all healthCheck.active.http.protocol: no effect, it is the default"
  - "BackendTrafficPolicy all healthCheck.active.healthyThreshold: same, healthCheck"
  - "BackendTrafficPolicy all healthCheck.active.interval: same, healthCheck"
  - "BackendTrafficPolicy all healthCheck.active.unhealthyThreshold: same, healthCheck"
  - "BackendTrafficPolicy upload timeout.http.requestTimeout: same, routeDefaults of the Gateway"
  - "BackendTrafficPolicy upload timeout.http.streamIdleTimeout: same, idleTimeout for a route, and clients.streamIdleTimeout for a Gateway"
  - "BackendTrafficPolicy upload timeout.tcp.connectTimeout: same, connectTimeout"
  - "BackendTrafficPolicy upload requestBuffer.limit: differs, buffer; WebSockets still work. A 413 has a different body, and comes before
    an injected fault"
  - "BackendTrafficPolicy upload requestBuffer.mode: differs, buffer; WebSockets still work. A 413 has a different body, and comes before an
    injected fault"
  - "BackendTrafficPolicy upload rateLimit.local.rules[].limit.requests: differs, a local limit; the typed form sets no X-RateLimit-*
    headers"
  - "BackendTrafficPolicy upload rateLimit.local.rules[].limit.unit: same, a rate limit"
  - "BackendTrafficPolicy upload rateLimit.global.rules[].clientSelectors[].headers[].name: same, a rate limit"
  - "BackendTrafficPolicy upload rateLimit.global.rules[].clientSelectors[].headers[].type: same, a rate limit"
  - "BackendTrafficPolicy upload rateLimit.global.rules[].limit.requests: differs, a global limit, which needs the Helm value rateLimit; all
    hosts of a rule share one counter"
  - "BackendTrafficPolicy upload rateLimit.global.rules[].limit.unit: same, a rate limit"
  - "EnvoyExtensionPolicy code lua[].inline: decide, lua; the script is copied, runs in a sandbox after all guards, and returns 500 if it
    raises an error"
  - "EnvoyExtensionPolicy code extProc[].backendRefs[].name: same, backendRef"
  - "EnvoyExtensionPolicy code extProc[].backendRefs[].port: same, backendRef"
  - "EnvoyExtensionPolicy code extProc[].processingMode.request.body: same, ext_proc"
  - "EnvoyExtensionPolicy code wasm[].rootID: same, a TrafficExtension"
  - "EnvoyExtensionPolicy code wasm[].config: same, a TrafficExtension"
  - "EnvoyExtensionPolicy code wasm[].code.type: same, a TrafficExtension"
  - "EnvoyExtensionPolicy code wasm[].code.image.url: decide, a TrafficExtension, which runs for all routes of the Gateway, also for those
    with a policy of their own"
