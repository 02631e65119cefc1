# CORS. A route that asks for a method or a header gets another one for the preflight.
show: [route, listener]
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
          match: { path: { kind: prefix, value: /some }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
          cors: { allowOrigins: ["https://a.example.com", "https://*.example.org", "http://b.example.com:80"], allowMethods: [GET, PUT], allowHeaders: [x-a, x-b], exposeHeaders: [x-c], allowCredentials: true, maxAgeSeconds: 3600 }
        - name: team-a/app/2/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /any }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
          cors: { allowOrigins: ["*"], allowMethods: ["*"], allowHeaders: ["*"], exposeHeaders: ["*", x-c], allowCredentials: true, maxAgeSeconds: 5 }
        - name: team-a/app/3/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /put }, method: PUT, headers: [{ name: x-v, kind: exact, value: "1" }], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
          cors: { allowOrigins: ["*"], allowMethods: [PUT], allowHeaders: [], exposeHeaders: [], allowCredentials: false, maxAgeSeconds: 5 }
