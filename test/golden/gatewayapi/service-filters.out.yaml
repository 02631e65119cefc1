proxies:
  team-a/gw:
    namespace: team-a
    name: gw
    uid: ""
    generation: 1
    className: gatewright
    ports:
      - port: 80
        protocol: TCP
    labels: {}
    annotations: {}
    watchesCgroup: true
  team-a/narrow:
    namespace: team-a
    name: narrow
    uid: ""
    generation: 1
    className: narrow
    ports:
      - port: 80
        protocol: TCP
    labels: {}
    annotations: {}
    watchesCgroup: true
listeners:
  team-a/gw|80:
    proxy: team-a/gw
    name: http-80
    port: 80
    bind:
      address: 0.0.0.0
      port: 80
    filterChains:
      - name: http
        serverNames: []
        http:
          routeTable: team-a/gw|80
          keepsEscapedSlashes: true
  team-a/narrow|80:
    proxy: team-a/narrow
    name: http-80
    port: 80
    bind:
      address: 0.0.0.0
      port: 80
    filterChains:
      - name: http
        serverNames: []
        http:
          routeTable: team-a/narrow|80
          keepsEscapedSlashes: true
    accessLog:
      path: stdout
      origin:
        kind: MeshConfig
        namespace: gatewright-system
        name: narrow
      hasAttempts: true
routeTables:
  team-a/gw|80:
    proxy: team-a/gw
    discovery: vhds
    name: team-a/gw|80+fast+host
  team-a/narrow|80:
    proxy: team-a/narrow
    discovery: vhds
    name: team-a/narrow|80+fast+host
virtualHosts:
  team-a/gw|80/*:
    proxy: team-a/gw
    routeTable: team-a/gw|80
    host: "*"
    routes:
      - name: team-a/web/2/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: web
          field: spec.rules[2]
        match:
          path:
            kind: prefix
            value: /unguarded
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/plain|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: envoy.filters.http.csrf
                    config:
                      typeUrl: envoy.filters.http.csrf
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: younger
                backendRef: []
                serviceChanges: []
          mirrors: []
          failing:
            weight: 1
            total: 2
            causes:
              - reason: InvalidFilter
                field: spec.rules[2].backendRefs[0]
                subject:
                  kind: HTTPFilter
                  key: team-a/broken-guard
                  trouble: invalid
                message: HTTPFilter team-a/broken-guard, which guards the Service, is invalid
      - name: team-a/web/3/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: web
          field: spec.rules[3]
        match:
          path:
            kind: prefix
            value: /mirrored
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/plain|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: envoy.filters.http.csrf
                    config:
                      typeUrl: envoy.filters.http.csrf
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: younger
                backendRef: []
                serviceChanges: []
          mirrors: []
      - name: team-a/web/1/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: web
          field: spec.rules[1]
        match:
          path:
            kind: prefix
            value: /admin
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/app|81
              weight: 1
              filters:
                serviceChecks:
                  - filter: envoy.filters.http.csrf
                    config:
                      typeUrl: envoy.filters.http.csrf
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: older
                  - filter: envoy.filters.http.header_to_metadata
                    config:
                      typeUrl: envoy.filters.http.header_to_metadata
                      value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config","requestRules":[{"header":"x-tenant","onHeaderPresent":{"metadataNamespace":"envoy.lb","key":"tenant","type":"STRING"}}]}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: tenant
                  - filter: envoy.filters.http.rbac
                    config:
                      typeUrl: envoy.filters.http.rbac
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: admins
                backendRef: []
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: stamp
          mirrors: []
      - name: team-a/web/0/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: web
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
            - cluster: team-a/app|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: envoy.filters.http.csrf
                    config:
                      typeUrl: envoy.filters.http.csrf
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: older
                  - filter: envoy.filters.http.header_to_metadata
                    config:
                      typeUrl: envoy.filters.http.header_to_metadata
                      value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config","requestRules":[{"header":"x-tenant","onHeaderPresent":{"metadataNamespace":"envoy.lb","key":"tenant","type":"STRING"}}]}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: tenant
                backendRef: []
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: stamp
            - cluster: team-a/plain|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: envoy.filters.http.csrf
                    config:
                      typeUrl: envoy.filters.http.csrf
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: younger
                backendRef: []
                serviceChanges: []
          mirrors: []
  team-a/gw|80/grpc.example.com:
    proxy: team-a/gw
    routeTable: team-a/gw|80
    host: grpc.example.com
    routes:
      - name: team-a/calls/0/0
        origin:
          kind: GRPCRoute
          namespace: team-a
          name: calls
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 503
          causes:
            - reason: InvalidFilter
              field: spec.rules[0].backendRefs[0]
              subject:
                kind: HTTPFilter
                key: team-a/broken-guard
                trouble: invalid
              message: HTTPFilter team-a/broken-guard, which guards the Service, is invalid
          standsFor:
            - team-a/unguarded|80
  team-a/narrow|80/*:
    proxy: team-a/narrow
    routeTable: team-a/narrow|80
    host: "*"
    routes:
      - name: team-a/web/2/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: web
          field: spec.rules[2]
        match:
          path:
            kind: prefix
            value: /unguarded
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/plain|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: envoy.filters.http.csrf
                    config:
                      typeUrl: envoy.filters.http.csrf
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: younger
                backendRef: []
                serviceChanges: []
          mirrors: []
          failing:
            weight: 1
            total: 2
            causes:
              - reason: InvalidFilter
                field: spec.rules[2].backendRefs[0]
                subject:
                  kind: HTTPFilter
                  key: team-a/broken-guard
                  trouble: invalid
                message: HTTPFilter team-a/broken-guard, which guards the Service, is invalid
      - name: team-a/web/3/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: web
          field: spec.rules[3]
        match:
          path:
            kind: prefix
            value: /mirrored
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/plain|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: envoy.filters.http.csrf
                    config:
                      typeUrl: envoy.filters.http.csrf
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: younger
                backendRef: []
                serviceChanges: []
          mirrors: []
      - name: team-a/web/1/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: web
          field: spec.rules[1]
        match:
          path:
            kind: prefix
            value: /admin
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          standsFor:
            - team-a/app|81
          causes:
            - reason: NotAllowed
              subject:
                kind: HTTPFilter
                key: team-a/admins
                trouble: not-allowed
              message: "HTTPFilter team-a/admins cannot be used: GatewayClass narrow does not allow envoy.filters.http.rbac; allowed are
                envoy.filters.http.csrf"
              field: spec.rules[1].backendRefs[0]
      - name: team-a/web/0/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: web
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
            - cluster: team-a/app|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: envoy.filters.http.csrf
                    config:
                      typeUrl: envoy.filters.http.csrf
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: older
                  - filter: envoy.filters.http.header_to_metadata
                    config:
                      typeUrl: envoy.filters.http.header_to_metadata
                      value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config","requestRules":[{"header":"x-tenant","onHeaderPresent":{"metadataNamespace":"envoy.lb","key":"tenant","type":"STRING"}}]}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: tenant
                backendRef: []
                serviceChanges: []
            - cluster: team-a/plain|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: envoy.filters.http.csrf
                    config:
                      typeUrl: envoy.filters.http.csrf
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: younger
                backendRef: []
                serviceChanges: []
          mirrors: []
virtualHostsOf:
  team-a/gw|80:
    - team-a/gw|80/*
    - team-a/gw|80/grpc.example.com
  team-a/narrow|80:
    - team-a/narrow|80/*
clusters:
  team-a/app|80:
    name: team-a/app|80
    origin:
      kind: Service
      namespace: team-a
      name: app
    endpoints:
      kind: eds
    protocol: http1
    connectTimeoutMs: 5000
  team-a/app|81:
    name: team-a/app|81
    origin:
      kind: Service
      namespace: team-a
      name: app
    endpoints:
      kind: eds
    protocol: http1
    connectTimeoutMs: 5000
  team-a/plain|80:
    name: team-a/plain|80
    origin:
      kind: Service
      namespace: team-a
      name: plain
    endpoints:
      kind: eds
    protocol: http1
    connectTimeoutMs: 5000
endpoints:
  team-a/app|80:
    cluster: team-a/app|80
    addresses: []
  team-a/app|81:
    cluster: team-a/app|81
    addresses: []
  team-a/plain|80:
    cluster: team-a/plain|80
    addresses: []
clusterUses:
  team-a/gw team-a/app|80:
    - team-a/gw|80/*
  team-a/gw team-a/app|81:
    - team-a/gw|80/*
  team-a/gw team-a/plain|80:
    - team-a/gw|80/*
  team-a/narrow team-a/app|80:
    - team-a/narrow|80/*
  team-a/narrow team-a/plain|80:
    - team-a/narrow|80/*
statuses:
  GRPCRoute team-a/calls:
    parents:
      - parentRef:
          name: gw
          group: gateway.networking.k8s.io
          kind: Gateway
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - "ResolvedRefs=False InvalidFilter: spec.rules[0].backendRefs[0]: HTTPFilter team-a/broken-guard, which guards the Service, is
            invalid"
  Gateway team-a/gw:
    addresses:
      - type: IPAddress
        value: 192.0.2.1
        routability: ""
    conditions:
      - Accepted=True Accepted
      - ResolvedRefs=True ResolvedRefs
      - Programmed=True Programmed
      - AddressesAssigned=True AddressesAssigned
    listeners:
      - name: web
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 2
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - Programmed=True Programmed
    attachedListenerSets: 0
  Gateway team-a/narrow:
    addresses:
      - type: IPAddress
        value: 192.0.2.1
        routability: ""
    conditions:
      - Accepted=True Accepted
      - ResolvedRefs=True ResolvedRefs
      - Programmed=True Programmed
      - AddressesAssigned=True AddressesAssigned
    listeners:
      - name: web
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 1
        conditions:
          - Accepted=True Accepted
          - Conflicted=False NoConflicts
          - ResolvedRefs=True ResolvedRefs
          - Programmed=True Programmed
    attachedListenerSets: 0
  GatewayClass gatewright:
    conditions:
      - Accepted=True Accepted
      - "SupportedVersion=True SupportedVersion: Gateway API v1.7.1"
  GatewayClass narrow:
    conditions:
      - Accepted=True Accepted
      - "SupportedVersion=True SupportedVersion: Gateway API v1.7.1"
  HTTPFilter team-a/admins:
    filter: envoy.filters.http.rbac
    conditions:
      - Accepted=True Accepted
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: gw
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: narrow
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False NotAllowed: HTTPFilter team-a/admins cannot be used: GatewayClass narrow does not allow envoy.filters.http.rbac;
            allowed are envoy.filters.http.csrf"
  HTTPFilter team-a/astray:
    filter: envoy.filters.http.header_to_metadata
    conditions:
      - "Accepted=False TargetNotFound: spec.targetRefs[0]: Service team-a/nobody does not exist"
  HTTPFilter team-a/broken-guard:
    filter: envoy.filters.http.rbac
    conditions:
      - "Accepted=False Invalid: spec.typedConfig: is bad; requests to team-a/unguarded get 500"
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: gw
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Invalid: spec.typedConfig: is bad; requests to team-a/unguarded get 500"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: narrow
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Invalid: spec.typedConfig: is bad; requests to team-a/unguarded get 500"
  HTTPFilter team-a/broken-stamp:
    filter: envoy.filters.http.header_mutation
    conditions:
      - "Accepted=False Invalid: spec.typedConfig: is bad; requests to team-a/plain are served without it"
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: gw
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Invalid: spec.typedConfig: is bad; requests to team-a/plain are served without it"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: narrow
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Invalid: spec.typedConfig: is bad; requests to team-a/plain are served without it"
  HTTPFilter team-a/lost:
    filter: envoy.filters.http.header_mutation
    conditions:
      - 'Accepted=False InvalidTarget: spec.targetRefs[2]: "Deployment.apps" is not supported as a target; use Gateway, ListenerSet,
        HTTPRoute, GRPCRoute, TCPRoute, TLSRoute, UDPRoute, Service, ServiceImport, XBackend or InferencePool; spec.targetRefs[0]: Service
        team-a/nobody does not exist; spec.targetRefs[1].sectionName: Service team-a/app has no port named none'
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: gw
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - 'Accepted=False InvalidTarget: spec.targetRefs[2]: "Deployment.apps" is not supported as a target; use Gateway, ListenerSet,
            HTTPRoute, GRPCRoute, TCPRoute, TLSRoute, UDPRoute, Service, ServiceImport, XBackend or InferencePool; spec.targetRefs[0]:
            Service team-a/nobody does not exist; spec.targetRefs[1].sectionName: Service team-a/app has no port named none'
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: narrow
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - 'Accepted=False InvalidTarget: spec.targetRefs[2]: "Deployment.apps" is not supported as a target; use Gateway, ListenerSet,
            HTTPRoute, GRPCRoute, TCPRoute, TLSRoute, UDPRoute, Service, ServiceImport, XBackend or InferencePool; spec.targetRefs[0]:
            Service team-a/nobody does not exist; spec.targetRefs[1].sectionName: Service team-a/app has no port named none'
  HTTPFilter team-a/older:
    filter: envoy.filters.http.csrf
    conditions:
      - Accepted=True Accepted
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: gw
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: narrow
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
  HTTPFilter team-a/rare:
    filter: envoy.filters.http.buffer
    conditions:
      - "Accepted=False NotAllowed: spec.filter: no GatewayClass allows envoy.filters.http.buffer; add it to
        spec.extensionFilters.alsoAllowed in the MeshConfig of a class"
  HTTPFilter team-a/stamp:
    filter: envoy.filters.http.header_mutation
    conditions:
      - Accepted=True Accepted
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: gw
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: narrow
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False NotAllowed: HTTPFilter team-a/stamp cannot be used: GatewayClass narrow does not allow
            envoy.filters.http.header_mutation; allowed are envoy.filters.http.csrf"
  HTTPFilter team-a/tenant:
    filter: envoy.filters.http.header_to_metadata
    conditions:
      - Accepted=True Accepted
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: gw
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: narrow
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
  HTTPFilter team-a/younger:
    filter: envoy.filters.http.csrf
    conditions:
      - "Accepted=False Conflicted: spec.targetRefs[0]: this filter has no effect for Service team-a/app: the older HTTPFilter team-a/older
        also has scope chain; requests to Service team-a/app stay unprotected, unless another target covers them"
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: gw
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Conflicted: spec.targetRefs[0]: this filter has no effect for Service team-a/app: the older HTTPFilter
            team-a/older also has scope chain; requests to Service team-a/app stay unprotected, unless another target covers them"
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: narrow
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=False Conflicted: spec.targetRefs[0]: this filter has no effect for Service team-a/app: the older HTTPFilter
            team-a/older also has scope chain; requests to Service team-a/app stay unprotected, unless another target covers them"
  HTTPFilter team-b/other-app:
    filter: envoy.filters.http.rbac
    conditions:
      - "Accepted=False Invalid: spec.typedConfig: is bad; spec.targetRefs[0]: Service team-b/app does not exist; the requests that this
        target is meant to guard stay unprotected"
  HTTPRoute team-a/web:
    parents:
      - parentRef:
          name: gw
          group: gateway.networking.k8s.io
          kind: Gateway
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=True Accepted: spec.rules[3].filters[0].requestMirror: has no effect: HTTPFilter team-a/older guards Service
            team-a/app, and mirrored requests would bypass that guard"
          - "ResolvedRefs=False InvalidFilter: spec.rules[2].backendRefs[0]: HTTPFilter team-a/broken-guard, which guards the Service, is
            invalid"
      - parentRef:
          name: narrow
          group: gateway.networking.k8s.io
          kind: Gateway
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=True Accepted: spec.rules[3].filters[0].requestMirror: has no effect: HTTPFilter team-a/older guards Service
            team-a/app, and mirrored requests would bypass that guard"
          - "ResolvedRefs=False InvalidFilter: spec.rules[2].backendRefs[0]: HTTPFilter team-a/broken-guard, which guards the Service, is
            invalid; spec.rules[1].backendRefs[0]: HTTPFilter team-a/admins cannot be used: GatewayClass narrow does not allow
            envoy.filters.http.rbac; allowed are envoy.filters.http.csrf"
  MeshConfig gatewright-system/narrow:
    conditions:
      - Accepted=True Accepted
