# Filters of HTTPFilter objects: off in the chain, on for one route; their entries come by ECDS.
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
          match: { path: { kind: prefix, value: /a }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
          filters:
            - filter: envoy.filters.http.header_to_metadata
              origin: { kind: HTTPFilter, namespace: team-a, name: tenant }
              config:
                "@type": type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config
                request_rules: [{ header: x-tenant, on_header_present: { metadata_namespace: envoy.lb, key: tenant, type: STRING } }]
            - filter: envoy.filters.http.header_mutation
              origin: { kind: HTTPFilter, namespace: team-a, name: stamp }
              config:
                "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutationPerRoute
                mutations: { response_mutations: [{ append: { header: { key: x-stamp, value: "1" } } }] }
        - name: team-a/app/2/0
          origin: { kind: HTTPRoute, namespace: team-a, name: app }
          match: { path: { kind: prefix, value: / }, headers: [], queryParams: [] }
          action: { kind: forward, backends: [{ cluster: team-a/app|80, weight: 1 }], mirrors: [] }
