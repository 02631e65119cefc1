# Redirects.
show: [route]
ir:
  listeners:
    - proxy: infra/gw
      name: http-80
      port: 80
      bind: { address: 127.0.0.1, port: 10080 }
      filterChains: [{ name: http-80, serverNames: [], http: { routeTable: infra/gw|80 } }]
  routeTables: [{ proxy: infra/gw, discovery: inline, name: infra/gw|80 }]
  virtualHosts:
    - proxy: infra/gw
      routeTable: infra/gw|80
      host: "a.example.com"
      routes:
        - name: team-a/app/1/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /https }, headers: [], queryParams: [] }
          action: { kind: redirect, scheme: https, status: 301 }
        - name: team-a/app/2/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /host }, headers: [], queryParams: [] }
          action: { kind: redirect, host: example.org, port: 8443, status: 302 }
        - name: team-a/app/3/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /full }, headers: [], queryParams: [] }
          action: { kind: redirect, path: { kind: fullPath, value: /new }, status: 303 }
        - name: team-a/app/4/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /old }, headers: [], queryParams: [] }
          action: { kind: redirect, path: { kind: prefix, value: /new }, status: 307 }
        - name: team-a/app/5/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /strip }, headers: [], queryParams: [] }
          action: { kind: redirect, path: { kind: prefix, value: / }, status: 308 }
        - name: team-a/app/6/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: /asked }, headers: [], queryParams: [] }
          action: { kind: redirect, host: example.org, status: 302 }
          cors: { allowOrigins: ["https://a.test", "https://*.b.test"], allowMethods: [GET], allowHeaders: [], exposeHeaders: [x-a, "x-%b"], allowCredentials: true, maxAgeSeconds: 5 }
