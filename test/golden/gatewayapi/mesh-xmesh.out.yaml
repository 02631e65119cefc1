listeners:
  nodes|5432|shop/cart:
    proxy: nodes
    name: shop/cart:5432
    port: 5432
    bind:
      address: 10.96.0.10
      port: 5432
    filterChains:
      - name: everyone
        serverNames: []
        tcp:
          backends:
            - cluster: shop/cart|5432|tcp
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
      furtherAddresses: []
      consumers: []
      isFiltered: true
      others: everyone
      failureMode: open
  nodes|80|shop/cart:
    proxy: nodes
    name: shop/cart:80
    port: 80
    bind:
      address: 10.96.0.10
      port: 80
    filterChains:
      - name: everyone
        serverNames: []
        http:
          routeTable: nodes|80|shop/cart
          keepsEscapedSlashes: true
    clients:
      trustedProxies:
        kind: pods
    captures:
      furtherAddresses: []
      consumers: []
      isFiltered: true
      others: everyone
      failureMode: open
  nodes|81|shop/cart:
    proxy: nodes
    name: shop/cart:81
    port: 81
    bind:
      address: 10.96.0.10
      port: 81
    filterChains:
      - name: everyone
        serverNames: []
        http:
          routeTable: nodes|81|shop/cart
          keepsEscapedSlashes: true
    clients:
      trustedProxies:
        kind: pods
    captures:
      furtherAddresses: []
      consumers: []
      others: everyone
      failureMode: open
routeTables:
  nodes|7070|shop/cart:
    proxy: nodes
    discovery: inline
    name: nodes|7070|shop/cart+list
  nodes|80|shop/cart:
    proxy: nodes
    discovery: inline
    name: nodes|80|shop/cart+list
  nodes|81|shop/cart:
    proxy: nodes
    discovery: inline
    name: nodes|81|shop/cart+list
virtualHosts:
  nodes|7070|shop/cart/*:
    proxy: nodes
    routeTable: nodes|7070|shop/cart
    host: "*"
    routes:
      - name: shop/cart:7070/0/0
        origin:
          kind: GRPCRoute
          namespace: shop
          name: cart:7070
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
              filters:
                serviceChecks: []
                backendRef: []
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"remove":"x-debug"}]}}'
                    origin:
                      kind: HTTPFilter
                      namespace: shop
                      name: mark
          mirrors: []
  nodes|80|shop/cart/*:
    proxy: nodes
    routeTable: nodes|80|shop/cart
    host: "*"
    routes:
      - name: shop/cart:80/0/0
        origin:
          kind: HTTPRoute
          namespace: shop
          name: cart:80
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
              filters:
                serviceChecks: []
                backendRef: []
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"remove":"x-debug"}]}}'
                    origin:
                      kind: HTTPFilter
                      namespace: shop
                      name: mark
          mirrors: []
  nodes|81|shop/cart/*:
    proxy: nodes
    routeTable: nodes|81|shop/cart
    host: "*"
    routes:
      - name: shop/external/0/0
        origin:
          kind: HTTPRoute
          namespace: shop
          name: external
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
            - cluster: shop/outside|81
              weight: 1
              filters:
                serviceChecks: []
                backendRef: []
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute","mutations":{"requestMutations":[{"remove":"x-debug"}]}}'
                    origin:
                      kind: HTTPFilter
                      namespace: shop
                      name: mark
          mirrors: []
virtualHostsOf:
  nodes|7070|shop/cart:
    - nodes|7070|shop/cart/*
  nodes|80|shop/cart:
    - nodes|80|shop/cart/*
  nodes|81|shop/cart:
    - nodes|81|shop/cart/*
clusters:
  shop/cart|5432|tcp:
    name: shop/cart|5432|tcp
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
  shop/cart|80|tcp:
    name: shop/cart|80|tcp
    origin:
      kind: Service
      namespace: shop
      name: cart
    endpoints:
      kind: eds
    protocol: tcp
    connectTimeoutMs: 5000
  shop/cart|81|tcp:
    name: shop/cart|81|tcp
    origin:
      kind: Service
      namespace: shop
      name: cart
    endpoints:
      kind: eds
    protocol: tcp
    connectTimeoutMs: 5000
  shop/outside|81:
    name: shop/outside|81
    origin:
      kind: Service
      namespace: shop
      name: outside
    endpoints:
      kind: dns
      hostname: api.example.com
      port: 81
    protocol: http1
    connectTimeoutMs: 5000
endpoints:
  shop/cart|5432|tcp:
    cluster: shop/cart|5432|tcp
    addresses: []
  shop/cart|7070|h2c:
    cluster: shop/cart|7070|h2c
    addresses: []
  shop/cart|80:
    cluster: shop/cart|80
    addresses: []
  shop/cart|80|tcp:
    cluster: shop/cart|80|tcp
    addresses: []
  shop/cart|81|tcp:
    cluster: shop/cart|81|tcp
    addresses: []
clusterUses:
  nodes shop/cart|5432|tcp:
    - nodes|5432|shop/cart
  nodes shop/cart|7070|h2c:
    - nodes|7070|shop/cart/*
  nodes shop/cart|80:
    - nodes|80|shop/cart/*
statuses:
  GatewayClass gatewright:
    conditions:
      - Accepted=True Accepted
      - "SupportedVersion=True SupportedVersion: Gateway API v1.7.1"
  HTTPFilter shop/mark:
    filter: envoy.filters.http.header_mutation
    conditions:
      - Accepted=True Accepted
    ancestors:
      - ancestorRef:
          group: ""
          kind: Service
          namespace: shop
          name: cart
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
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
          - "Accepted=False NotAllowedByListeners: XMesh main does not allow routes for Services of other namespaces: set
            spec.mesh.consumerRoutes to Allow in its MeshConfig"
          - "ResolvedRefs=False BackendNotFound: spec.rules[0].backendRefs[0]: Service blog/cart does not exist"
  HTTPRoute shop/external:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: cart
          namespace: shop
          port: 81
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - "ResolvedRefs=False RefNotPermitted: the mesh does not allow external names as backends, such as Service shop/outside"
  TCPRoute shop/db:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: cart
          namespace: shop
          port: 5432
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
  TCPRoute shop/past-filter:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: cart
          namespace: shop
          port: 80
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Conflicted: HTTPFilters take precedence on port 80 of Service shop/cart"
          - ResolvedRefs=True ResolvedRefs
  TCPRoute shop/past-route:
    parents:
      - parentRef:
          group: ""
          kind: Service
          name: cart
          namespace: shop
          port: 81
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Conflicted: HTTPRoutes take precedence on port 81 of Service shop/cart"
          - ResolvedRefs=True ResolvedRefs
  XMesh later:
    conditions:
      - "Accepted=False Conflicted: XMesh main is older, and a controller runs only one mesh"
  XMesh main:
    conditions:
      - Accepted=True Accepted
