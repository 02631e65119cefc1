route:
  - "@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration
    name: infra/gw|80
    virtual_hosts:
      - name: infra/gw|80/a.example.com
        domains:
          - a.example.com
        routes:
          - match:
              prefix: /
            route:
              cluster: team-a/app|80
              timeout: 0s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
            request_headers_to_add:
              - header:
                  key: x-set
                  value: 50%% of %%REQ(x)%%
                append_action: OVERWRITE_IF_EXISTS_OR_ADD
              - header:
                  key: x-add
                keep_empty_value: true
            response_headers_to_add:
              - header:
                  key: x-set
                  value: v
                append_action: OVERWRITE_IF_EXISTS_OR_ADD
              - header:
                  key: set-cookie
                  value: a=b
            response_headers_to_remove:
              - server
            request_headers_to_remove:
              - x-gone
              - x_set
            name: team-a/app/1/0
            request_body_buffer_limit: "262144"
          - match:
              path_separated_prefix: /host
            route:
              cluster: team-a/app|80
              host_rewrite_literal: inner.example.com
              timeout: 0s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
              append_x_forwarded_host: true
            request_headers_to_add:
              - header:
                  key: x-set
                  value: v
                append_action: OVERWRITE_IF_EXISTS_OR_ADD
            request_headers_to_remove:
              - x_set
            name: team-a/app/2/0
            request_body_buffer_limit: "262144"
    response_headers_to_remove:
      - x-envoy-upstream-service-time
    validate_clusters: false
    ignore_port_in_host_matching: true
