# Backends of every kind; one has no endpoints, and one has endpoints that are no addresses.
show: [cluster, endpoint]
ir:
  listeners:
    - proxy: infra/gw
      name: http-80
      port: 80
      bind: { address: 127.0.0.1, port: 10080 }
      filterChains: [{ name: http-80, serverNames: [], http: { routeTable: infra/gw|80 } }]
  routeTables: [{ proxy: infra/gw, discovery: inline, name: infra/gw|80 }]
  clusters:
    - { name: team-a/plain|80, origin: { kind: Service, namespace: team-a, name: plain }, endpoints: { kind: eds }, protocol: http1, connectTimeoutMs: 10000 }
    - { name: team-a/plain|80|rule-retries, origin: { kind: Service, namespace: team-a, name: plain }, endpoints: { kind: eds }, protocol: http1, connectTimeoutMs: 10000, ruleRetries: { statsName: team-a/plain|80 } }
    - { name: team-a/grpc|80, origin: { kind: Service, namespace: team-a, name: grpc }, endpoints: { kind: eds }, protocol: http2, connectTimeoutMs: 10000 }
    - { name: team-a/ws|80, origin: { kind: Service, namespace: team-a, name: ws }, endpoints: { kind: eds }, protocol: websocket, connectTimeoutMs: 500 }
    - { name: team-a/ext|443, origin: { kind: Service, namespace: team-a, name: ext }, endpoints: { kind: dns, hostname: db.example.org, port: 443 }, protocol: http1, connectTimeoutMs: 10000 }
  endpoints:
    - cluster: team-a/plain|80
      addresses: [{ address: 192.0.2.1, port: 8000, zone: b }, { address: 192.0.2.2, port: 8000, zone: a }, { address: "2001:db8::1", port: 8000 }]
    - cluster: team-a/grpc|80
      addresses: [{ address: 192.0.2.3, port: 8000 }, { address: not-an-address, port: 8000 }, { address: 192.0.2.4, port: 0 }]
  virtualHosts:
    - proxy: infra/gw
      routeTable: infra/gw|80
      host: "a.example.com"
      routes:
        - name: team-a/app/1/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: / }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/plain|80, weight: 1 }, { cluster: team-a/grpc|80, weight: 1 }, { cluster: team-a/ws|80, weight: 1 }, { cluster: team-a/ext|443, weight: 1 }], mirrors: [{ cluster: team-a/plain|80|rule-retries, fraction: { numerator: 1, denominator: 1 } }] }
