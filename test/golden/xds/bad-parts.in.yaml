# What Envoy would refuse: such routes answer 500, one whose match is bad is not there, and good ones serve.
show: [route, cluster]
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
          match: { path: { kind: prefix, value: /host-added }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
          requestHeaders: { set: [], add: [{ name: host, value: x }], remove: [] }
        - name: team-a/app/2/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /pseudo }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
          responseHeaders: { set: [], add: [], remove: [":status"] }
        - name: team-a/app/5/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: regex, value: "/query(" }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
        - name: team-a/app/6/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /good }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
