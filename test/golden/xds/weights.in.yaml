# Shares of several backends, with a part that fails, and with changes for one backend only.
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
    - { name: team-a/app2|80, origin: { kind: Service, namespace: team-a, name: app2 }, endpoints: { kind: eds }, protocol: http1, connectTimeoutMs: 10000 }
  virtualHosts:
    - proxy: infra/gw
      routeTable: infra/gw|80
      host: "a.example.com"
      routes:
        - name: team-a/app/1/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /split }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 90 }, { cluster: team-a/app2|80, weight: 10 }], mirrors: [] }
        - name: team-a/app/2/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /half-broken }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }, { cluster: team-a/app2|80, weight: 1 }], failing: { weight: 2, total: 4 }, mirrors: [] }
        - name: team-a/app/3/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /changed }, headers: [], queryParams: [] }
          action: 
            kind: forward
            mirrors: []
            rewrite: { host: inner.example.com }
            backends:
              - cluster: team-a/app|80
                weight: 1
                requestHeaders: { set: [{ name: x-a, value: "100%" }], add: [{ name: x-b, value: b }], remove: [x-c] }
                responseHeaders: { set: [], add: [{ name: x-d, value: d }], remove: [] }
              - { cluster: team-a/app2|80, weight: 3, hostRewrite: app2.example.com }
