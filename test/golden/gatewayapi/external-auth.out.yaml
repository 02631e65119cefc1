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
routeTables:
  team-a/gw|80:
    proxy: team-a/gw
    discovery: vhds
    name: team-a/gw|80+fast+host
virtualHosts:
  team-a/gw|80/*:
    proxy: team-a/gw
    routeTable: team-a/gw|80
    host: "*"
    routes:
      - name: team-a/asking/4/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: asking
          field: spec.rules[4]
        match:
          path:
            kind: prefix
            value: /not-granted
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: RefNotPermitted
              field: spec.rules[4].filters[0].externalAuth.backendRef
              subject:
                kind: Service
                key: infra/who
                trouble: not-granted
              message: no ReferenceGrant in namespace infra permits HTTPRoutes in team-a to refer to Service who
          standsFor:
            - team-a/app|80
      - name: team-a/asking/5/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: asking
          field: spec.rules[5]
        match:
          path:
            kind: prefix
            value: /malformed
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: UnsupportedValue
              field: spec.rules[5].filters[0].externalAuth.http.allowedHeaders[1]
              message: '"x b" is not a valid header name'
          standsFor:
            - team-a/app|80
      - name: team-a/asking/2/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: asking
          field: spec.rules[2]
        match:
          path:
            kind: prefix
            value: /redirect
          headers: []
          queryParams: []
        action:
          kind: redirect
          host: example.org
          status: 302
        filters:
          - filter: externalAuth
            config:
              protocol: grpc
              requestHeaders: []
              responseHeaders: []
            servers:
              - cluster: team-a/who|80|h2c+tls
                authority: who.team-a.svc
      - name: team-a/asking/3/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: asking
          field: spec.rules[3]
        match:
          path:
            kind: prefix
            value: /missing
          headers: []
          queryParams: []
        action:
          kind: respond
          status: 500
          causes:
            - reason: BackendNotFound
              field: spec.rules[3].filters[0].externalAuth.backendRef
              subject:
                kind: Service
                key: team-a/nobody
                trouble: missing
              message: Service team-a/nobody does not exist
          standsFor:
            - team-a/app|80
      - name: team-a/asking/0/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: asking
          field: spec.rules[0]
        match:
          path:
            kind: prefix
            value: /http
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/app|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: identityRemoval
                    config:
                      - remote-email
                      - remote-groups
                      - remote-user
                      - x-auth-request-email
                      - x-auth-request-groups
                      - x-auth-request-user
                      - x-auth-user
                      - x-forwarded-email
                      - x-forwarded-groups
                      - x-forwarded-user
                      - x-remote-user
                      - x-user-email
                      - x-user-id
                      - x-webauth-user
                backendRef: []
                serviceChanges: []
          mirrors: []
        filters:
          - filter: externalAuth
            config:
              protocol: http
              pathPrefix: /ask
              requestHeaders:
                - x-tenant
              responseHeaders:
                - x-user
              maxBodyBytes: 1000
            servers:
              - cluster: team-a/who|80|tls
                authority: who.team-a.svc
        withheldHeaders:
          - remote-email
          - remote-groups
          - remote-user
          - x-auth-request-email
          - x-auth-request-groups
          - x-auth-request-user
          - x-auth-user
          - x-forwarded-email
          - x-forwarded-groups
          - x-forwarded-user
          - x-remote-user
          - x-user-email
          - x-user-id
          - x-webauth-user
      - name: team-a/asking/1/0
        origin:
          kind: HTTPRoute
          namespace: team-a
          name: asking
          field: spec.rules[1]
        match:
          path:
            kind: prefix
            value: /grpc
          headers: []
          queryParams: []
        action:
          kind: forward
          backends:
            - cluster: team-a/app|80
              weight: 1
              filters:
                serviceChecks:
                  - filter: identityRemoval
                    config:
                      - x-user
                backendRef: []
                serviceChanges: []
          mirrors: []
        filters:
          - filter: externalAuth
            config:
              protocol: grpc
              requestHeaders: []
              responseHeaders: []
            servers:
              - cluster: team-a/who|80|h2c+tls
                authority: who.team-a.svc
        withheldHeaders:
          - x-user
virtualHostsOf:
  team-a/gw|80:
    - team-a/gw|80/*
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
  team-a/who|80|h2c+tls:
    name: team-a/who|80|h2c+tls
    origin:
      kind: Service
      namespace: team-a
      name: who
    endpoints:
      kind: eds
    protocol: http2
    connectTimeoutMs: 5000
    tls:
      serverName: who.example.com
      authorities:
        kind: system
      subjectAltNames:
        - kind: dns
          value: who.example.com
  team-a/who|80|tls:
    name: team-a/who|80|tls
    origin:
      kind: Service
      namespace: team-a
      name: who
    endpoints:
      kind: eds
    protocol: http1
    connectTimeoutMs: 5000
    tls:
      serverName: who.example.com
      authorities:
        kind: system
      subjectAltNames:
        - kind: dns
          value: who.example.com
endpoints:
  team-a/app|80:
    cluster: team-a/app|80
    addresses: []
  team-a/who|80|h2c+tls:
    cluster: team-a/who|80|h2c+tls
    addresses: []
  team-a/who|80|tls:
    cluster: team-a/who|80|tls
    addresses: []
clusterUses:
  team-a/gw team-a/app|80:
    - team-a/gw|80/*
  team-a/gw team-a/who|80|h2c+tls:
    - team-a/gw|80/*
  team-a/gw team-a/who|80|tls:
    - team-a/gw|80/*
statuses:
  BackendTLSPolicy team-a/who:
    ancestors:
      - ancestorRef:
          group: gateway.networking.k8s.io
          kind: Gateway
          namespace: team-a
          name: gw
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - Accepted=True Accepted
          - ResolvedRefs=True ResolvedRefs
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
  HTTPRoute team-a/asking:
    parents:
      - parentRef:
          name: gw
          group: gateway.networking.k8s.io
          kind: Gateway
        controllerName: gatewright.dev/gateway-controller
        conditions:
          - "Accepted=True Accepted: spec.rules[3].filters[0].externalAuth.http.allowedResponseHeaders: is missing, so the backend gets no
            header from the auth server's response; before Gateway API v1.7.1 it got all of them (list the headers that the backend needs,
            or write [] for none); spec.rules[4].filters[0].externalAuth.http.allowedResponseHeaders: is missing, so the backend gets no
            header from the auth server's response; before Gateway API v1.7.1 it got all of them (list the headers that the backend needs,
            or write [] for none); spec.rules[5].filters[0].externalAuth.http.allowedResponseHeaders: is missing, so the backend gets no
            header from the auth server's response; before Gateway API v1.7.1 it got all of them (list the headers that the backend needs,
            or write [] for none)"
          - "ResolvedRefs=False BackendNotFound: spec.rules[3].filters[0].externalAuth.backendRef: Service team-a/nobody does not exist;
            spec.rules[4].filters[0].externalAuth.backendRef: no ReferenceGrant in namespace infra permits HTTPRoutes in team-a to refer to
            Service who"
          - 'PartiallyInvalid=True UnsupportedValue: Dropped Rule 5, answering 500 instead:
            spec.rules[5].filters[0].externalAuth.http.allowedHeaders[1]: "x b" is not a valid header name'
          - "gatewright.dev/HeadersWithheld=True Withheld: spec.rules[0] removes a client's remote-email, remote-groups, remote-user,
            x-auth-request-email, x-auth-request-groups, x-auth-request-user, x-auth-user, x-forwarded-email, x-forwarded-groups,
            x-forwarded-user, x-remote-user, x-user-email, x-user-id, x-webauth-user, unless the filter that sets it for that backend on
            another rule has the annotation gatewright.dev/acknowledge: forged-identity; spec.rules[1] removes a client's x-user, unless the
            filter that sets it for that backend on another rule has the annotation gatewright.dev/acknowledge: forged-identity"
