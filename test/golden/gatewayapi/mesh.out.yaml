listeners:
  nodes|6379|shop/tcp-only:
    proxy: nodes
    name: shop/tcp-only:6379
    port: 6379
    bind:
      address: 10.96.0.12
      port: 6379
    filterChains:
      - name: everyone
        serverNames: []
        tcp:
          backends:
            - cluster: shop/tcp-only|6379|tcp
              weight: 1
          failingWeight: 0
    clients:
      trustedProxies:
        kind: pods
    captures:
      furtherAddresses: []
      consumers: []
      others: everyone
      failureMode: open
    accessLog:
      path: stdout
      origin:
        kind: MeshConfig
        namespace: gatewright-system
        name: default
      hasAttempts: true
  nodes|7070|shop/cart:
    proxy: nodes
    name: shop/cart:7070
    port: 7070
    bind:
      address: 10.96.0.10
      port: 7070
    filterChains:
      - name: everyone
        serverNames: []
        http:
          routeTable: nodes|7070|shop/cart
          keepsEscapedSlashes: true
    clients:
      trustedProxies:
        kind: pods
    captures:
      furtherAddresses:
        - fd00:96::10
      consumers: []
      others: everyone
      failureMode: open
    accessLog:
      path: stdout
      origin:
        kind: MeshConfig
        namespace: gatewright-system
        name: default
      hasAttempts: true
  nodes|8080|shop/cart:
    proxy: nodes
    name: shop/cart:8080
    port: 8080
    bind:
      address: 10.96.0.10
      port: 8080
    filterChains:
      - name: clients of blog
        serverNames: []
        http:
          routeTable: nodes|8080|shop/cart@blog
          keepsEscapedSlashes: true
      - name: everyone
        serverNames: []
        http:
          routeTable: nodes|8080|shop/cart
          keepsEscapedSlashes: true
    clients:
      trustedProxies:
        kind: pods
    captures:
      furtherAddresses:
        - fd00:96::10
      consumers:
        - blog
      others: everyone
      failureMode: open
    accessLog:
      path: stdout
      origin:
        kind: MeshConfig
        namespace: gatewright-system
        name: default
      hasAttempts: true
  nodes|80|shop/cart:
    proxy: nodes
    name: shop/cart:80
    port: 80
    bind:
      address: 10.96.0.10
      port: 80
    filterChains:
      - name: clients of blog
        serverNames: []
        http:
          routeTable: nodes|80|shop/cart@blog
          keepsEscapedSlashes: true
      - name: everyone
        serverNames: []
        http:
          routeTable: nodes|80|shop/cart
          keepsEscapedSlashes: true
    clients:
      trustedProxies:
        kind: pods
    captures:
      furtherAddresses:
        - fd00:96::10
      consumers:
        - blog
      others: everyone
      failureMode: open
    accessLog:
      path: stdout
      origin:
        kind: MeshConfig
        namespace: gatewright-system
        name: default
      hasAttempts: true
  nodes|80|shop/single:
    proxy: nodes
    name: shop/single:80
    port: 80
    bind:
      address: 10.96.0.11
      port: 80
    filterChains:
      - name: clients of empty
        serverNames: []
        http:
          routeTable: nodes|80|shop/single@empty
          keepsEscapedSlashes: true
      - name: passed on
        serverNames: []
        tcp:
          backends:
            - cluster: original-destination
              weight: 1
          failingWeight: 0
    clients:
      trustedProxies:
        kind: pods
    captures:
      furtherAddresses: []
      consumers:
        - empty
      failureMode: open
    accessLog:
      path: stdout
      origin:
        kind: MeshConfig
        namespace: gatewright-system
        name: default
      hasAttempts: true
  nodes|8443|shop/tcp-only:
    proxy: nodes
    name: shop/tcp-only:8443
    port: 8443
    bind:
      address: 10.96.0.12
      port: 8443
    filterChains:
      - name: everyone
        serverNames: []
        tcp:
          backends:
            - cluster: shop/cart|443|tcp
              weight: 1
          failingWeight: 0
    clients:
      trustedProxies:
        kind: pods
    captures:
      furtherAddresses: []
      consumers: []
      others: everyone
      failureMode: open
    accessLog:
      path: stdout
      origin:
        kind: MeshConfig
        namespace: gatewright-system
        name: default
      hasAttempts: true
routeTables:
  nodes|7070|shop/cart:
    proxy: nodes
    discovery: inline
    name: nodes|7070|shop/cart+list
  nodes|8080|shop/cart:
    proxy: nodes
    discovery: inline
    name: nodes|8080|shop/cart+list
  nodes|8080|shop/cart@blog:
    proxy: nodes
    discovery: inline
    name: nodes|8080|shop/cart@blog+list
  nodes|80|shop/cart:
    proxy: nodes
    discovery: inline
    name: nodes|80|shop/cart+list
  nodes|80|shop/cart@blog:
    proxy: nodes
    discovery: inline
    name: nodes|80|shop/cart@blog+list
  nodes|80|shop/single@empty:
    proxy: nodes
    discovery: inline
    name: nodes|80|shop/single@empty+list
virtualHosts:
  nodes|7070|shop/cart/*:
    proxy: nodes
    routeTable: nodes|7070|shop/cart
    host: "*"
    routes:
      - name: shop/rpc/0/0
        origin:
          kind: GRPCRoute
          namespace: shop
          name: rpc
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: shop/cart|7070|h2c
              weight: 1
          mirrors: []
  nodes|8080|shop/cart/*:
    proxy: nodes
    routeTable: nodes|8080|shop/cart
    host: "*"
    routes:
      - name: shop/producer/0/0
        origin:
          kind: HTTPRoute
          namespace: shop
          name: producer
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /old
          headers: []
          queryParams: []
        action:
          kind: redirect
          path:
            kind: fullPath
            value: /new
          status: 302
          scheme: http
          port: 8080
      - name: shop/producer/1/0
        origin:
          kind: HTTPRoute
          namespace: shop
          name: producer
          field: spec.rules[1]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: shop/cart|80
              weight: 1
          mirrors: []
  nodes|8080|shop/cart@blog/*:
    proxy: nodes
    routeTable: nodes|8080|shop/cart@blog
    host: "*"
    routes:
      - name: blog/consumer/0/0
        origin:
          kind: HTTPRoute
          namespace: blog
          name: consumer
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: shop/cart|80
              weight: 1
          mirrors: []
  nodes|80|shop/cart/*:
    proxy: nodes
    routeTable: nodes|80|shop/cart
    host: "*"
    routes:
      - name: shop/producer/0/0
        origin:
          kind: HTTPRoute
          namespace: shop
          name: producer
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /old
          headers: []
          queryParams: []
        action:
          kind: redirect
          path:
            kind: fullPath
            value: /new
          status: 302
          scheme: http
      - name: shop/producer/1/0
        origin:
          kind: HTTPRoute
          namespace: shop
          name: producer
          field: spec.rules[1]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: shop/cart|80
              weight: 1
          mirrors: []
  nodes|80|shop/cart@blog/*:
    proxy: nodes
    routeTable: nodes|80|shop/cart@blog
    host: "*"
    routes:
      - name: blog/consumer/0/0
        origin:
          kind: HTTPRoute
          namespace: blog
          name: consumer
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: shop/cart|80
              weight: 1
          mirrors: []
  nodes|80|shop/single@empty/*:
    proxy: nodes
    routeTable: nodes|80|shop/single@empty
    host: "*"
    routes:
      - name: empty/nobody/0/0
        origin:
          kind: HTTPRoute
          namespace: empty
          name: nobody
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: RefNotPermitted
              field: spec.rules[0].backendRefs[0]
              subject:
                kind: Service
                key: shop/tcp-only
                trouble: not-granted
              message: no ReferenceGrant in namespace shop permits HTTPRoutes in empty to refer to Service tcp-only
          standsFor: []
virtualHostsOf:
  nodes|7070|shop/cart:
    - nodes|7070|shop/cart/*
  nodes|8080|shop/cart:
    - nodes|8080|shop/cart/*
  nodes|8080|shop/cart@blog:
    - nodes|8080|shop/cart@blog/*
  nodes|80|shop/cart:
    - nodes|80|shop/cart/*
  nodes|80|shop/cart@blog:
    - nodes|80|shop/cart@blog/*
  nodes|80|shop/single@empty:
    - nodes|80|shop/single@empty/*
clusters:
  shop/cart|443|tcp:
    name: shop/cart|443|tcp
    origin:
      kind: Service
      namespace: shop
      name: cart
    endpoints:
      kind: eds
    protocol: tcp
    connectTimeoutMs: 5000
  shop/cart|7070|h2c:
    name: shop/cart|7070|h2c
    origin:
      kind: Service
      namespace: shop
      name: cart
    endpoints:
      kind: eds
    protocol: http2
    connectTimeoutMs: 5000
  shop/cart|80:
    name: shop/cart|80
    origin:
      kind: Service
      namespace: shop
      name: cart
    endpoints:
      kind: eds
    protocol: http1
    connectTimeoutMs: 5000
  shop/tcp-only|6379|tcp:
    name: shop/tcp-only|6379|tcp
    origin:
      kind: Service
      namespace: shop
      name: tcp-only
    endpoints:
      kind: eds
    protocol: tcp
    connectTimeoutMs: 5000
  shop/tcp-only|8443|tcp:
    name: shop/tcp-only|8443|tcp
    origin:
      kind: Service
      namespace: shop
      name: tcp-only
    endpoints:
      kind: eds
    protocol: tcp
    connectTimeoutMs: 5000
endpoints:
  shop/cart|443|tcp:
    cluster: shop/cart|443|tcp
    addresses: []
  shop/cart|7070|h2c:
    cluster: shop/cart|7070|h2c
    addresses: []
  shop/cart|80:
    cluster: shop/cart|80
    addresses: []
  shop/tcp-only|6379|tcp:
    cluster: shop/tcp-only|6379|tcp
    addresses: []
  shop/tcp-only|8443|tcp:
    cluster: shop/tcp-only|8443|tcp
    addresses: []
clusterUses:
  nodes original-destination:
    - nodes|80|shop/single
  nodes shop/cart|443|tcp:
    - nodes|8443|shop/tcp-only
  nodes shop/cart|7070|h2c:
    - nodes|7070|shop/cart/*
  nodes shop/cart|80:
    - nodes|8080|shop/cart/*
    - nodes|8080|shop/cart@blog/*
    - nodes|80|shop/cart/*
    - nodes|80|shop/cart@blog/*
  nodes shop/tcp-only|6379|tcp:
    - nodes|6379|shop/tcp-only
statuses:
  GRPCRoute shop/rpc:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: cart
          port: 7070
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
  GatewayClass gatewright:
    conditions:
      - Accepted=True Accepted
      - "SupportedVersion=True SupportedVersion: Gateway API v1.7.1"
  HTTPRoute blog/consumer:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: cart
          namespace: shop
          port: 80
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
      - parentRef:
          group: ""
          kind: Service
          name: cart
          namespace: shop
          sectionName: web
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
  HTTPRoute empty/nobody:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: single
          namespace: shop
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - "ResolvedRefs=False RefNotPermitted: spec.rules[0].backendRefs[0]: no ReferenceGrant in namespace shop permits HTTPRoutes in
            empty to refer to Service tcp-only"
  HTTPRoute shop/producer:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: cart
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
  HTTPRoute shop/refused:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: cart
          port: 7070
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Conflicted: GRPCRoutes take precedence on port 7070 of Service shop/cart"
          - ResolvedRefs=True ResolvedRefs
      - parentRef:
          group: ""
          kind: Service
          name: cart
          port: 81
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False NoMatchingParent: Service shop/cart has no TCP port 81; it has ports 80, 8080, 7070, 443, 5432"
          - ResolvedRefs=True ResolvedRefs
      - parentRef:
          group: ""
          kind: Service
          name: missing
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False NoMatchingParent: Service shop/missing does not exist"
          - ResolvedRefs=True ResolvedRefs
      - parentRef:
          group: ""
          kind: Service
          name: headless
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False NoMatchingParent: Service shop/headless has no cluster IP, so nodes cannot capture its connections"
          - ResolvedRefs=True ResolvedRefs
      - parentRef:
          group: ""
          kind: Service
          name: tcp-only
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False NoMatchingParent: ports 6379, 8443 of Service shop/tcp-only are not declared as HTTP: set appProtocol to http or
            kubernetes.io/h2c"
          - ResolvedRefs=True ResolvedRefs
  MeshConfig gatewright-system/default:
    conditions:
      - Accepted=True Accepted
  TCPRoute shop/tcp:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: tcp-only
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
  TLSRoute shop/later:
    parents:
      - parentRef:
          group: core
          kind: Service
          name: tcp-only
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Conflicted: the older TLSRoute shop/tls takes precedence on port 8443 of Service shop/tcp-only"
          - ResolvedRefs=True ResolvedRefs
  TLSRoute shop/tls:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: tcp-only
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
