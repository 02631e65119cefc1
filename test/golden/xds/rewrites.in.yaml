# Paths and hosts that backends see otherwise than clients.
show: [route]
ir:
  listeners:
    - proxy: infra/gw
      name: http-80
      port: 80
      bind: { address: 127.0.0.1, port: 10080 }
      filterChains: [{ name: http-80, serverNames: [], http: { routeTable: infra/gw|80 } }]
  routeTables: [{ proxy: infra/gw, discovery: inline, name: infra/gw|80 }]
  clusters:
    - { name: team-a/app|80, origin: { kind: Service, namespace: team-a, name: app }, endpoints: { kind: eds }, protocol: http1, connectTimeoutMs: 10000 }
  virtualHosts:
    - proxy: infra/gw
      routeTable: infra/gw|80
      host: "a.example.com"
      routes:
        - name: team-a/app/1/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /foo }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [], rewrite: { path: { kind: prefix, value: /xyz } } }
        - name: team-a/app/2/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /strip }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [], rewrite: { path: { kind: prefix, value: / } } }
        - name: team-a/app/3/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: exact, value: /whole }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [], rewrite: { path: { kind: fullPath, value: /one } } }
        - name: team-a/app/4/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /full }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [], rewrite: { path: { kind: fullPath, value: "/100%" } } }
        - name: team-a/app/5/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /host }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [], rewrite: { host: inner.example.com } }
        - name: team-a/app/6/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: / }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [], rewrite: { path: { kind: prefix, value: /below } } }
