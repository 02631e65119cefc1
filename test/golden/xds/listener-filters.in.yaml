# The filters of a listener are a list of its virtual hosts.
# What routes of such a host use is on for all of them, and there is always a route.
ir:
  listeners:
    - proxy: infra/gw
      name: http-80
      port: 80
      bind: { address: 127.0.0.1, port: 10080 }
      filterChains:
        - name: http
          serverNames: []
          http: { routeTable: infra/gw|80, filterOrder: [envoy.filters.http.rbac, not.a.filter] }
  routeTables: [{ proxy: infra/gw, discovery: vhds, name: infra/gw|80+host }]
  virtualHosts:
    - proxy: infra/gw
      routeTable: infra/gw|80
      host: "*.example.com"
      filters:
        - filter: envoy.filters.http.header_mutation
          origin: { kind: HTTPFilter, namespace: infra, name: gold }
          config:
            "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute
            mutations: { request_mutations: [{ append: { header: { key: x-tenant, value: gold } } }] }
        - filter: externalAuth
          servers: [{ cluster: "infra/asker|80", authority: asker.infra.svc }]
          config: { protocol: http, pathPrefix: /ask, requestHeaders: [x-tenant], responseHeaders: [x-user], maxBodyBytes: 1000 }
        - filter: envoy.filters.http.rbac
          origin: { kind: HTTPFilter, namespace: infra, name: nothing }
          config: { "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute }
      routes:
        - name: infra/app/0/0
          origin: { kind: HTTPRoute, namespace: infra, name: app }
          match: { path: { kind: prefix, value: / }, headers: [{ kind: exact, name: x-tenant, value: gold }], queryParams: [] }
          action: { kind: respond, status: 200 }
          cors: { allowOrigins: ["*"], allowMethods: [GET], allowHeaders: [], exposeHeaders: [], allowCredentials: false, maxAgeSeconds: 5 }
          filters:
            - filter: envoy.filters.http.buffer
              origin: { kind: HTTPFilter, namespace: infra, name: small }
              config: { "@type": type.googleapis.com/envoy.extensions.filters.http.buffer.v3.BufferPerRoute, buffer: { max_request_bytes: 10 } }
    - { proxy: infra/gw, routeTable: infra/gw|80, host: a.example.com, routes: [] }
    - { proxy: infra/gw, routeTable: infra/gw|80, host: "*.b.example.com", routes: [], filters: [{ filter: respond, config: { status: 500 } }] }
    - proxy: infra/gw
      routeTable: infra/gw|80
      host: "*"
      routes: []
      filters:
        - filter: externalAuth
          servers: [{ cluster: "infra/asker|9000|h2c", authority: asker.infra.svc }]
          config: { protocol: grpc, requestHeaders: [], responseHeaders: [] }
  clusters:
    - { name: infra/asker|80, origin: { kind: Service, namespace: infra, name: asker }, endpoints: { kind: eds }, protocol: http1, connectTimeoutMs: 10000 }
    - { name: infra/asker|9000|h2c, origin: { kind: Service, namespace: infra, name: asker }, endpoints: { kind: eds }, protocol: http2, connectTimeoutMs: 10000 }
show: [listener, virtualHost, route]
