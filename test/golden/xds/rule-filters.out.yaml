virtualHost:
  - "@type": type.googleapis.com/envoy.config.route.v3.VirtualHost
    name: infra/gw|80+host/*
    domains:
      - "*"
    routes:
      - match:
          prefix: /
          headers:
            - name: :path
              string_match:
                contains: .;
            - name: :path
              string_match:
                safe_regex:
                  regex: "[^?]*/\\.\\.?;.*"
        direct_response:
          status: 400
        name: ambiguous-path
      - match:
          prefix: /
          headers:
            - name: :method
              string_match:
                safe_regex:
                  regex: .*[a-z].*
        direct_response:
          status: 400
        name: ambiguous-method
      - match:
          prefix: /
        direct_response:
          status: 200
        typed_per_filter_config:
          gatewright.route:
            "@type": type.googleapis.com/envoy.config.route.v3.FilterConfig
            config: {}
          gatewright.slot.0:
            "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.CompositePerRoute
            matcher:
              matcher_tree:
                input:
                  name: upgrade
                  typed_config:
                    "@type": type.googleapis.com/envoy.type.matcher.v3.HttpRequestHeaderMatchInput
                    header_name: upgrade
                prefix_match_map:
                  map:
                    "":
                      action:
                        name: upgrade
                        typed_config:
                          "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.ExecuteFilterAction
                          filter_chain:
                            typed_config:
                              - name: envoy.filters.http.set_filter_state
                                typed_config:
                                  "@type": type.googleapis.com/envoy.extensions.filters.http.set_filter_state.v3.Config
              on_no_match:
                action:
                  name: filters
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.ExecuteFilterAction
                    filter_chain:
                      typed_config:
                        - name: envoy.filters.http.body_size_limit
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.body_size_limit.v3.BodySizeLimit
                            max_request_bytes: "10"
                        - name: envoy.filters.http.buffer
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.buffer.v3.Buffer
                            max_request_bytes: 10
          gatewright.slot.1:
            "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.CompositePerRoute
            matcher:
              on_no_match:
                action:
                  name: filters
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.ExecuteFilterAction
                    filter_chain:
                      typed_config:
                        - name: envoy.filters.http.header_mutation
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.header_mutation.v3.HeaderMutation
                            mutations:
                              request_mutations:
                                - remove: x-user
                                - remove: x_user
                                - remove: x.user
          gatewright.slot.2:
            "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.CompositePerRoute
            matcher:
              on_no_match:
                action:
                  name: filters
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.ExecuteFilterAction
                    filter_chain:
                      typed_config:
                        - name: envoy.filters.http.ext_authz
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.ext_authz.v3.ExtAuthz
                            http_service:
                              server_uri:
                                uri: http://asker.infra.svc
                                cluster: infra/asker|80
                                timeout: 5s
                              authorization_response:
                                allowed_upstream_headers:
                                  patterns:
                                    - exact: x-user
                                      ignore_case: true
                                dynamic_metadata_from_headers:
                                  patterns:
                                    - exact: connection
                                      ignore_case: true
                            status_on_error:
                              code: ServiceUnavailable
                            transport_api_version: V3
                            validate_mutations: true
                            decoder_header_mutation_rules:
                              allow_all_routing: true
                              disallow_expression:
                                regex: (?i)(:scheme|connection|content-length|keep-alive|proxy-connection|te|trailer|transfer-encoding|upgrade|:authority|authority|expect|host|http2-settings|proxy-authenticate|proxy-authorization)
          gatewright.slot.3:
            "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.CompositePerRoute
            matcher:
              on_no_match:
                action:
                  name: filters
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.ExecuteFilterAction
                    filter_chain:
                      typed_config:
                        - name: gatewright.hop_headers
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
                            default_source_code:
                              inline_string: >
                                local namespace = "envoy.filters.http.ext_authz"


                                function envoy_on_request(handle)
                                  local metadata, headers, context = handle:streamInfo():dynamicMetadata(), handle:headers(), handle:filterContext()
                                  local answer = metadata:get(namespace) or {}
                                  for _, name in ipairs(context:get("claimed") or {}) do
                                    if headers:get(name) ~= answer[name] then headers:remove(name) end
                                    if answer[name] then metadata:set(namespace, name, false) end
                                  end
                                  if type(answer.connection) ~= "string" then return end
                                  metadata:set(namespace, "connection", false)
                                  for named in answer.connection:lower():gmatch("[^,%s]+") do
                                    for _, name in ipairs(context:get("copied")) do
                                      if name == named then headers:remove(name) end
                                    end
                                  end
                                end
                            stat_prefix: hop_headers
                            clear_route_cache: false
                            filter_context:
                              copied:
                                - x-user
                            shared_vm_id: gatewright
                        - name: envoy.filters.http.rbac
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
        name: infra/app/0/0
      - match:
          path_separated_prefix: /sessions
        route:
          cluster: infra/asker|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        request_headers_to_remove:
          - x-original-url
          - x-original_url
          - x-original.url
          - x_original-url
          - x_original_url
          - x_original.url
          - x.original-url
          - x.original_url
          - x.original.url
          - x-rewrite-url
          - x-rewrite_url
          - x-rewrite.url
          - x_rewrite-url
          - x_rewrite_url
          - x_rewrite.url
          - x.rewrite-url
          - x.rewrite_url
          - x.rewrite.url
        typed_per_filter_config:
          gatewright.route.list:
            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfigPerRoute
            filter_chain:
              filters:
                - name: envoy.filters.http.stateful_session
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.stateful_session.v3.StatefulSession
                    session_state:
                      name: envoy.http.stateful_session.cookie
                      typed_config:
                        "@type": type.googleapis.com/envoy.extensions.http.stateful_session.cookie.v3.CookieBasedSessionState
                        cookie:
                          name: kept
                          ttl: 60s
                          path: /sessions
                - name: envoy.filters.http.fault
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault
                    abort:
                      http_status: 403
                      percentage:
                        numerator: 100
        name: infra/app/1/0
        request_body_buffer_limit: "262144"
      - match:
          path_separated_prefix: /split
          cookies:
            - name: split
              string_match:
                safe_regex:
                  regex: .+
        route:
          cluster: infra/app|split|weighted
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        request_headers_to_remove:
          - x-original-url
          - x-original_url
          - x-original.url
          - x_original-url
          - x_original_url
          - x_original.url
          - x.original-url
          - x.original_url
          - x.original.url
          - x-rewrite-url
          - x-rewrite_url
          - x-rewrite.url
          - x_rewrite-url
          - x_rewrite_url
          - x_rewrite.url
          - x.rewrite-url
          - x.rewrite_url
          - x.rewrite.url
        typed_per_filter_config:
          gatewright.route.list:
            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfigPerRoute
            filter_chain:
              filters:
                - name: envoy.filters.http.stateful_session
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.stateful_session.v3.StatefulSession
                    session_state:
                      name: envoy.http.stateful_session.cookie
                      typed_config:
                        "@type": type.googleapis.com/envoy.extensions.http.stateful_session.cookie.v3.CookieBasedSessionState
                        cookie:
                          name: split
                          path: /
        name: infra/app/2/0
        request_body_buffer_limit: "262144"
      - match:
          path_separated_prefix: /split
        route:
          weighted_clusters:
            clusters:
              - name: infra/app|split|weighted
                weight: 3
              - name: unresolved-backend
                weight: 1
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        request_headers_to_remove:
          - x-original-url
          - x-original_url
          - x-original.url
          - x_original-url
          - x_original_url
          - x_original.url
          - x.original-url
          - x.original_url
          - x.original.url
          - x-rewrite-url
          - x-rewrite_url
          - x-rewrite.url
          - x_rewrite-url
          - x_rewrite_url
          - x_rewrite.url
          - x.rewrite-url
          - x.rewrite_url
          - x.rewrite.url
        typed_per_filter_config:
          gatewright.route.list:
            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfigPerRoute
            filter_chain:
              filters:
                - name: envoy.filters.http.stateful_session
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.stateful_session.v3.StatefulSession
                    session_state:
                      name: envoy.http.stateful_session.cookie
                      typed_config:
                        "@type": type.googleapis.com/envoy.extensions.http.stateful_session.cookie.v3.CookieBasedSessionState
                        cookie:
                          name: split
                          path: /
        name: infra/app/2/0
        request_body_buffer_limit: "262144"
      - match:
          headers:
            - name: x-session
              present_match: true
          path_separated_prefix: /drained
        route:
          cluster: infra/app|split|weighted
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        request_headers_to_remove:
          - x-original-url
          - x-original_url
          - x-original.url
          - x_original-url
          - x_original_url
          - x_original.url
          - x.original-url
          - x.original_url
          - x.original.url
          - x-rewrite-url
          - x-rewrite_url
          - x-rewrite.url
          - x_rewrite-url
          - x_rewrite_url
          - x_rewrite.url
          - x.rewrite-url
          - x.rewrite_url
          - x.rewrite.url
        typed_per_filter_config:
          gatewright.route.list:
            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfigPerRoute
            filter_chain:
              filters:
                - name: envoy.filters.http.stateful_session
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.stateful_session.v3.StatefulSession
                    session_state:
                      name: envoy.http.stateful_session.header
                      typed_config:
                        "@type": type.googleapis.com/envoy.extensions.http.stateful_session.header.v3.HeaderBasedSessionState
                        name: x-session
        name: infra/app/3/0
        request_body_buffer_limit: "262144"
      - match:
          path_separated_prefix: /drained
        route:
          weighted_clusters:
            clusters:
              - name: infra/app|split|weighted
                weight: 0
              - name: unresolved-backend
                weight: 1
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        request_headers_to_remove:
          - x-original-url
          - x-original_url
          - x-original.url
          - x_original-url
          - x_original_url
          - x_original.url
          - x.original-url
          - x.original_url
          - x.original.url
          - x-rewrite-url
          - x-rewrite_url
          - x-rewrite.url
          - x_rewrite-url
          - x_rewrite_url
          - x_rewrite.url
          - x.rewrite-url
          - x.rewrite_url
          - x.rewrite.url
        typed_per_filter_config:
          gatewright.route.list:
            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfigPerRoute
            filter_chain:
              filters:
                - name: envoy.filters.http.stateful_session
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.stateful_session.v3.StatefulSession
                    session_state:
                      name: envoy.http.stateful_session.header
                      typed_config:
                        "@type": type.googleapis.com/envoy.extensions.http.stateful_session.header.v3.HeaderBasedSessionState
                        name: x-session
        name: infra/app/3/0
        request_body_buffer_limit: "262144"
    typed_per_filter_config:
      gatewright.dot-segments:
        "@type": type.googleapis.com/envoy.config.route.v3.FilterConfig
        disabled: true
      gatewright.route/1:
        "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfigPerRoute
        filter_chain:
          filters:
            - name: gatewright.route/2
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.http.set_filter_state.v3.Config
cluster:
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: infra/app|split|weighted
    type: EDS
    eds_cluster_config:
      eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
    connect_timeout: 10s
    per_connection_buffer_limit_bytes: 32768
    circuit_breakers:
      thresholds:
        - max_connections: 4294967295
          max_pending_requests: 4294967295
          max_requests: 4294967295
          max_retries: 4294967295
    common_lb_config:
      healthy_panic_threshold: {}
      override_host_status:
        statuses:
          - UNKNOWN
          - HEALTHY
          - DEGRADED
          - DRAINING
    upstream_connection_options:
      tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
    ignore_health_on_host_removal: true
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        common_http_protocol_options:
          idle_timeout: 0.900s
          max_headers_count: 1000
          max_response_headers_kb: 128
        explicit_http_config:
          http_protocol_options: {}
        retry_policy:
          retry_on: connect-failure,refused-stream,reset-before-request
          num_retries: 5
          retry_host_predicate:
            - name: envoy.retry_host_predicates.previous_hosts
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
          host_selection_retry_max_attempts: "1000"
          retry_back_off:
            base_interval: 0.001s
            max_interval: 0.001s
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: infra/asker|80
    type: EDS
    eds_cluster_config:
      eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
    connect_timeout: 10s
    per_connection_buffer_limit_bytes: 32768
    lb_policy: LEAST_REQUEST
    circuit_breakers:
      thresholds:
        - max_connections: 4294967295
          max_pending_requests: 4294967295
          max_requests: 4294967295
          max_retries: 4294967295
    common_lb_config:
      healthy_panic_threshold: {}
    upstream_connection_options:
      tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
    ignore_health_on_host_removal: true
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        common_http_protocol_options:
          idle_timeout: 0.900s
          max_headers_count: 1000
          max_response_headers_kb: 128
        explicit_http_config:
          http_protocol_options: {}
        retry_policy:
          retry_on: connect-failure,refused-stream,reset-before-request
          num_retries: 5
          retry_host_predicate:
            - name: envoy.retry_host_predicates.previous_hosts
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
          host_selection_retry_max_attempts: "1000"
          retry_back_off:
            base_interval: 0.001s
            max_interval: 0.001s
endpoint:
  - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
    cluster_name: infra/app|split|weighted
    endpoints:
      - lb_endpoints:
          - endpoint:
              address:
                socket_address:
                  address: 192.0.2.1
                  port_value: 8000
            load_balancing_weight: 300
          - endpoint:
              address:
                socket_address:
                  address: 192.0.2.2
                  port_value: 8000
            health_status: DRAINING
            load_balancing_weight: 1
  - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
    cluster_name: infra/asker|80
