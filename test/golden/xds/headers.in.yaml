# Header changes. Values are literal; setting the host is a rewrite.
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
          match: { path: { kind: prefix, value: / }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
          requestHeaders: { set: [{ name: x-set, value: "50% of %REQ(x)%" }], add: [{ name: x-add, value: "" }], remove: [x-gone] }
          responseHeaders: { set: [{ name: x-set, value: v }], add: [{ name: set-cookie, value: a=b }], remove: [server] }
        - name: team-a/app/2/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /host }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
          requestHeaders: { set: [{ name: host, value: inner.example.com }, { name: x-set, value: v }], add: [], remove: [] }
