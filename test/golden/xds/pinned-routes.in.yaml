# ip_tagging makes Envoy select the route again. A copy of its route comes first, so that no other rule takes the request.
ir:
  routeTables: [{ proxy: infra/gw, discovery: vhds, name: infra/gw|80+host }]
  virtualHosts:
    - proxy: infra/gw
      routeTable: infra/gw|80
      host: "*"
      routes:
        - name: infra/app/0/0
          origin: { kind: HTTPRoute, namespace: infra, name: app }
          match: { path: { kind: prefix, value: /admin }, headers: [], queryParams: [] }
          action: { kind: respond, status: 204 }
        - name: infra/app/1/0
          origin: { kind: HTTPRoute, namespace: infra, name: app }
          match: { path: { kind: prefix, value: / }, headers: [], queryParams: [] }
          action: { kind: respond, status: 200 }
          filters:
            - filter: envoy.filters.http.ip_tagging
              origin: { kind: HTTPFilter, namespace: infra, name: tags }
              config:
                "@type": type.googleapis.com/envoy.extensions.filters.http.ip_tagging.v3.IPTagging
                ip_tags: [{ ip_tag_name: office, ip_list: [{ address_prefix: 192.0.2.0, prefix_len: 24 }] }]
show: [virtualHost]
