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
      - port: 81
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
    accessLog:
      path: stdout
      origin:
        kind: MeshConfig
        namespace: gatewright-system
        name: mesh
      hasAttempts: true
  team-a/gw|81:
    proxy: team-a/gw
    name: http-81
    port: 81
    bind:
      address: 0.0.0.0
      port: 81
    filterChains:
      - name: http
        serverNames: []
        http:
          routeTable: team-a/gw|81
          keepsEscapedSlashes: true
    accessLog:
      path: stdout
      origin:
        kind: MeshConfig
        namespace: gatewright-system
        name: mesh
      hasAttempts: true
routeTables:
  team-a/gw|80:
    proxy: team-a/gw
    discovery: vhds
    name: team-a/gw|80+fast+host
  team-a/gw|81:
    proxy: team-a/gw
    discovery: vhds
    name: team-a/gw|81+fast+host
virtualHosts:
  team-a/gw|80/bad.example.com:
    proxy: team-a/gw
    routeTable: team-a/gw|80
    host: bad.example.com
    routes:
      - name: team-a/bad/3/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: bad
          field: spec.rules[3]
        match:
          path:
            kind: prefix
            value: /for-services
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: InvalidFilter
              field: spec.rules[3].filters[0].extensionRef
              message: HTTPFilter team-a/for-services has scope chain, so a rule cannot refer to it
          standsFor:
            - team-a/app|80
      - name: team-a/bad/4/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: bad
          field: spec.rules[4]
        match:
          path:
            kind: prefix
            value: /elsewhere
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: FilterNotFound
              field: spec.rules[4].filters[0].extensionRef
              subject:
                kind: HTTPFilter
                key: team-a/elsewhere
                trouble: missing
              message: HTTPFilter team-a/elsewhere does not exist
          standsFor:
            - team-a/app|80
      - name: team-a/bad/2/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: bad
          field: spec.rules[2]
        match:
          path:
            kind: prefix
            value: /refused
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: InvalidFilter
              field: spec.rules[2].filters[0].extensionRef
              subject:
                kind: HTTPFilter
                key: team-a/refused
                trouble: invalid
              message: "HTTPFilter team-a/refused cannot be used: Envoy rejected the configuration: no rules"
          standsFor:
            - team-a/app|80
      - name: team-a/bad/7/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: bad
          field: spec.rules[7]
        match:
          path:
            kind: prefix
            value: /backend
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/app|80
              weight: 1
              filters:
                serviceChecks: []
                backendRef:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: stamp
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: for-services
            - cluster: team-a/app|80
              weight: 1
              filters:
                serviceChecks: []
                backendRef: []
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: for-services
          mirrors: []
      - name: team-a/bad/6/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: bad
          field: spec.rules[6]
        match:
          path:
            kind: prefix
            value: /twice
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: IncompatibleFilters
              field: spec.rules[6].filters[1].extensionRef
              message: "HTTPFilters store and store both configure cache, which a rule can configure only once: a request uses one cache"
          standsFor:
            - team-a/app|80
      - name: team-a/bad/0/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: bad
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /good
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/app|80
              weight: 1
              filters:
                serviceChecks: []
                backendRef: []
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: for-services
          mirrors: []
      - name: team-a/bad/5/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: bad
          field: spec.rules[5]
        match:
          path:
            kind: prefix
            value: /kind
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: InvalidKind
              field: spec.rules[5].filters[0].extensionRef
              message: '"HttpFilter.config.aether.io" is not supported as a filter; use HTTPFilter.config.aether.io'
          standsFor:
            - team-a/app|80
      - name: team-a/bad/1/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: bad
          field: spec.rules[1]
        match:
          path:
            kind: prefix
            value: /bad
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: InvalidFilter
              field: spec.rules[1].filters[0].extensionRef
              subject:
                kind: HTTPFilter
                key: team-a/bad
                trouble: invalid
              message: "HTTPFilter team-a/bad cannot be used: spec.typedConfig: is bad"
          standsFor:
            - team-a/app|80
  team-a/gw|80/good.example.com:
    proxy: team-a/gw
    routeTable: team-a/gw|80
    host: good.example.com
    routes:
      - name: team-a/good/1/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: good
          field: spec.rules[1]
        match:
          path:
            kind: prefix
            value: /plain
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/app|80
              weight: 1
              filters:
                serviceChecks: []
                backendRef: []
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: for-services
          mirrors: []
      - name: team-a/good/0/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: good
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
                serviceChecks: []
                backendRef: []
                serviceChanges:
                  - filter: envoy.filters.http.header_mutation
                    config:
                      typeUrl: envoy.filters.http.header_mutation
                      value: '{"@type":"fine"}'
                    origin:
                      kind: HTTPFilter
                      namespace: team-a
                      name: for-services
          mirrors: []
        filters:
          - filter: envoy.filters.http.header_mutation
            config:
              typeUrl: envoy.filters.http.header_mutation
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute"}'
            origin:
              kind: HTTPFilter
              namespace: team-a
              name: stamp
          - filter: envoy.filters.http.header_to_metadata
            config:
              typeUrl: envoy.filters.http.header_to_metadata
              value: '{"@type":"type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config","requestRules":[{"header":"x-tenant","onHeaderPresent":{"metadataNamespace":"envoy.lb","key":"tenant","type":"STRING"}}]}'
            origin:
              kind: HTTPFilter
              namespace: team-a
              name: tenant
virtualHostsOf:
  team-a/gw|80:
    - team-a/gw|80/bad.example.com
    - team-a/gw|80/good.example.com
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
endpoints:
  team-a/app|80:
    cluster: team-a/app|80
    addresses: []
clusterUses:
  team-a/gw team-a/app|80:
    - team-a/gw|80/bad.example.com
    - team-a/gw|80/good.example.com
statuses:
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
      - name: without
        supportedKinds:
          - group: gateway.networking.k8s.io
            kind: HTTPRoute
          - group: gateway.networking.k8s.io
            kind: GRPCRoute
        attachedRoutes: 0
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
  HTTPFilter team-a/bad:
    filter: envoy.filters.http.header_mutation
    conditions:
      - "Accepted=False Invalid: spec.typedConfig: is bad"
  HTTPFilter team-a/for-services:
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
  HTTPFilter team-a/refused:
    filter: envoy.filters.http.header_mutation
    conditions:
      - "Accepted=False Rejected: Envoy rejected the configuration: no rules"
  HTTPFilter team-a/stamp:
    filter: envoy.filters.http.header_mutation
    conditions:
      - Accepted=True Accepted
  HTTPFilter team-a/store:
    filter: cache
    conditions:
      - Accepted=True Accepted
  HTTPFilter team-a/tenant:
    filter: envoy.filters.http.header_to_metadata
    conditions:
      - Accepted=True Accepted
  HTTPFilter team-b/elsewhere:
    filter: envoy.filters.http.header_mutation
    conditions:
      - Accepted=True Accepted
  HTTPRoute team-a/bad:
    parents:
      - parentRef:
          name: gw
          sectionName: web
          group: gateway.networking.k8s.io
          kind: Gateway
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - 'ResolvedRefs=False InvalidFilter: spec.rules[1].filters[0].extensionRef: HTTPFilter team-a/bad cannot be used:
            spec.typedConfig: is bad; spec.rules[2].filters[0].extensionRef: HTTPFilter team-a/refused cannot be used: Envoy rejected the
            configuration: no rules; spec.rules[3].filters[0].extensionRef: HTTPFilter team-a/for-services has scope chain, so a rule cannot
            refer to it; spec.rules[4].filters[0].extensionRef: HTTPFilter team-a/elsewhere does not exist;
            spec.rules[5].filters[0].extensionRef: "HttpFilter.config.aether.io" is not supported as a filter; use
            HTTPFilter.config.aether.io'
          - "PartiallyInvalid=True IncompatibleFilters: Dropped Rule 6, answering 500 instead: spec.rules[6].filters[1].extensionRef:
            HTTPFilters store and store both configure cache, which a rule can configure only once: a request uses one cache"
  HTTPRoute team-a/good:
    parents:
      - parentRef:
          name: gw
          sectionName: web
          group: gateway.networking.k8s.io
          kind: Gateway
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
  MeshConfig gatewright-system/mesh:
    conditions:
      - Accepted=True Accepted
