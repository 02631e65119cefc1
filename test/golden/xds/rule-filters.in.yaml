# The filters of a rule are in a list or in slots, in the order that they have in the IR.
ir:
  routeTables: [{ proxy: infra/gw, discovery: vhds, name: infra/gw|80+host }]
  virtualHosts:
    - proxy: infra/gw
      routeTable: infra/gw|80
      host: "*"
      routes:
        - name: infra/app/0/0
          origin: { kind: HTTPRoute, namespace: infra, name: app }
          match: { path: { kind: prefix, value: / }, headers: [], queryParams: [] }
          action: { kind: respond, status: 200 }
          filters:
            - filter: envoy.filters.http.buffer
              origin: { kind: HTTPFilter, namespace: infra, name: small }
              config: { "@type": type.googleapis.com/envoy.extensions.filters.http.buffer.v3.BufferPerRoute, buffer: { max_request_bytes: 10 } }
            - filter: externalAuth
              servers: [{ cluster: "infra/asker|80", authority: asker.infra.svc }]
              config: { protocol: http, requestHeaders: [], responseHeaders: [x-user] }
            - filter: envoy.filters.http.rbac
              origin: { kind: HTTPFilter, namespace: infra, name: guard }
              config: { "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute }
        - name: infra/app/1/0
          origin: { kind: HTTPRoute, namespace: infra, name: app }
          match: { path: { kind: prefix, value: /sessions }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: infra/asker|80, weight: 1 }], mirrors: [] }
          filters:
            - { filter: sessionPersistence, config: { kind: session, carrier: cookie, name: kept, path: /sessions, lifetimeSeconds: 60 } }
            - { filter: respond, config: { status: 403 }, origin: { kind: HTTPFilter, namespace: infra, name: own } }
        - name: infra/app/2/0
          origin: { kind: HTTPRoute, namespace: infra, name: app }
          match: { path: { kind: prefix, value: /split }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: infra/app|split|weighted, weight: 3 }], failing: { weight: 1, total: 4 }, mirrors: [] }
          filters: [{ filter: sessionPersistence, config: { kind: session, carrier: cookie, name: split, path: / } }]
        - name: infra/app/3/0
          origin: { kind: HTTPRoute, namespace: infra, name: app }
          match: { path: { kind: prefix, value: /drained }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: infra/app|split|weighted, weight: 0 }], failing: { weight: 1, total: 1 }, mirrors: [] }
          filters: [{ filter: sessionPersistence, config: { kind: session, carrier: header, name: x-session } }]
  endpoints:
    - cluster: infra/app|split|weighted
      addresses: [{ address: 192.0.2.1, port: 8000, weight: 300 }, { address: 192.0.2.2, port: 8000, weight: 1, isDraining: true }]
  clusters:
    - { name: infra/app|split|weighted, origin: { kind: HTTPRoute, namespace: infra, name: app }, endpoints: { kind: eds }, protocol: http1, connectTimeoutMs: 10000, keepsSessions: true }
    - { name: infra/asker|80, origin: { kind: Service, namespace: infra, name: asker }, endpoints: { kind: eds }, protocol: http1, connectTimeoutMs: 10000 }
show: [virtualHost, cluster, endpoint]
