route:
  - "@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration
    name: infra/gw|80
    virtual_hosts:
      - name: infra/gw|80/a.example.com
        domains:
          - a.example.com
        routes:
          - match:
              path_separated_prefix: /split
            route:
              weighted_clusters:
                clusters:
                  - name: team-a/app|80
                    weight: 90
                  - name: team-a/app2|80
                    weight: 10
              timeout: 0s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
            name: team-a/app/1/0
            request_body_buffer_limit: "262144"
          - match:
              path_separated_prefix: /half-broken
            route:
              weighted_clusters:
                clusters:
                  - name: team-a/app|80
                    weight: 1
                  - name: team-a/app2|80
                    weight: 1
                  - name: unresolved-backend
                    weight: 2
              timeout: 0s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
            name: team-a/app/2/0
            request_body_buffer_limit: "262144"
          - match:
              path_separated_prefix: /changed
            route:
              weighted_clusters:
                clusters:
                  - name: team-a/app|80
                    weight: 1
                    request_headers_to_add:
                      - header:
                          key: x-a
                          value: 100%%
                        append_action: OVERWRITE_IF_EXISTS_OR_ADD
                      - header:
                          key: x-b
                          value: b
                      - header:
                          key: x-forwarded-host
                          value: "%REQ(:AUTHORITY)%"
                    response_headers_to_add:
                      - header:
                          key: x-d
                          value: d
                    request_headers_to_remove:
                      - x-c
                      - x_a
                    host_rewrite_literal: inner.example.com
                  - name: team-a/app2|80
                    weight: 3
                    request_headers_to_add:
                      - header:
                          key: x-forwarded-host
                          value: "%REQ(:AUTHORITY)%"
                    host_rewrite_literal: app2.example.com
              timeout: 0s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
            name: team-a/app/3/0
            request_body_buffer_limit: "262144"
    response_headers_to_remove:
      - x-envoy-upstream-service-time
    validate_clusters: false
    ignore_port_in_host_matching: true
