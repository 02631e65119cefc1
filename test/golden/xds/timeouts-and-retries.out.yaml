route:
  - "@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration
    name: infra/gw|80
    virtual_hosts:
      - name: infra/gw|80/a.example.com
        domains:
          - a.example.com
        routes:
          - match:
              path_separated_prefix: /both
            route:
              cluster: team-a/app|80
              timeout: 10s
              retry_policy:
                per_try_timeout: 2.500s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
            request_headers_to_add:
              - header:
                  key: x-envoy-upstream-stream-duration-ms
                  value: "2500"
            name: team-a/app/1/0
            request_body_buffer_limit: "262144"
          - match:
              path_separated_prefix: /none
            route:
              cluster: team-a/app|80
              timeout: 0s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
              idle_timeout: 0s
            name: team-a/app/2/0
            request_body_buffer_limit: "262144"
          - match:
              path_separated_prefix: /long
            route:
              cluster: team-a/app|80
              timeout: 3600s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
            name: team-a/app/3/0
            request_body_buffer_limit: "262144"
          - match:
              headers:
                - name: :method
                  string_match:
                    prefix: P
                - name: content-length
                  range_match:
                    end: "262145"
                  invert_match: true
                  treat_missing_header_as_empty: true
              path_separated_prefix: /retry
            route:
              cluster: team-a/app|80
              timeout: 0s
              retry_policy:
                retry_on: connect-failure,refused-stream,reset-before-request,retriable-status-codes,unavailable
                num_retries: 3
                per_try_timeout: 0.500s
                retry_host_predicate:
                  - name: envoy.retry_host_predicates.previous_hosts
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
                host_selection_retry_max_attempts: "1000"
                retriable_status_codes:
                  - 500
                  - 503
                retry_back_off:
                  base_interval: 0.001s
                  max_interval: 0.001s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
            request_headers_to_add:
              - header:
                  key: x-envoy-retry-grpc-on
                  value: unavailable
              - header:
                  key: x-envoy-upstream-stream-duration-ms
                  value: "500"
            request_headers_to_remove:
              - x-envoy-expected-rq-timeout-ms
            name: team-a/app/4/0
            request_body_buffer_limit: "262144"
          - match:
              path_separated_prefix: /retry
            route:
              cluster: team-a/app|80
              timeout: 0s
              retry_policy:
                retry_on: connect-failure,refused-stream,reset-before-request,retriable-status-codes,unavailable
                num_retries: 3
                per_try_timeout: 0.500s
                retry_host_predicate:
                  - name: envoy.retry_host_predicates.previous_hosts
                    typed_config:
                      "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
                host_selection_retry_max_attempts: "1000"
                retriable_status_codes:
                  - 500
                  - 503
                retry_back_off:
                  base_interval: 0.100s
                  max_interval: 1s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
            request_headers_to_add:
              - header:
                  key: x-envoy-retry-grpc-on
                  value: unavailable
              - header:
                  key: x-envoy-upstream-stream-duration-ms
                  value: "500"
            request_headers_to_remove:
              - x-envoy-expected-rq-timeout-ms
            name: team-a/app/4/0
            request_body_buffer_limit: "262144"
          - match:
              path_separated_prefix: /never
            route:
              cluster: team-a/app|80
              timeout: 0s
              cluster_not_found_response_code: INTERNAL_SERVER_ERROR
            name: team-a/app/5/0
            request_body_buffer_limit: "262144"
    response_headers_to_remove:
      - x-envoy-upstream-service-time
    request_headers_to_add:
      - header:
          key: x-envoy-retry-on
          value: '%CEL("x-envoy-retry-grpc-on" in request.headers && request.method in ["GET", "HEAD", "OPTIONS", "TRACE"] ? "reset" : "")%'
      - header:
          key: x-envoy-upstream-stream-duration-ms
          value: "%REQ(upgrade)%"
        append_action: OVERWRITE_IF_EXISTS
    validate_clusters: false
    ignore_port_in_host_matching: true
