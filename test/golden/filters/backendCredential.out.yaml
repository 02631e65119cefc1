each spec:
  - HTTPFilter Accepted: True Accepted
    HTTPRoute Accepted: 'True Accepted spec.rules[0]: has no guard, so unauthenticated clients can use the backend with the credential of
      HTTPFilter shop/filter; add a guard, or give the route the label gatewright.dev/public: "true"'
    cluster shop/app|80|credentials-1809325b:
      "@type": Cluster
      type: EDS
      eds_cluster_config.eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
      connect_timeout: 5s
      per_connection_buffer_limit_bytes: 32768
      lb_policy: LEAST_REQUEST
      circuit_breakers.thresholds.0:
        max_connections: 4294967295
        max_pending_requests: 4294967295
        max_requests: 4294967295
        max_retries: 4294967295
      common_lb_config.healthy_panic_threshold: {}
      upstream_connection_options.tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
      ignore_health_on_host_removal: true
      typed_extension_protocol_options.envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": HttpProtocolOptions
        common_http_protocol_options:
          idle_timeout: 0.900s
          max_headers_count: 1000
          max_response_headers_kb: 128
        explicit_http_config.http_protocol_options: {}
        http_filters:
          - name: envoy.filters.http.credential_injector
            typed_config:
              "@type": ExtensionWithMatcher
              extension_config:
                name: envoy.filters.http.credential_injector
                typed_config:
                  "@type": CredentialInjector
                  overwrite: true
                  credential:
                    name: envoy.http.injected_credentials.generic
                    typed_config:
                      "@type": Generic
                      credential:
                        name: shop/filter/credential-50c467987c
                        sds_config:
                          ads: {}
                          initial_fetch_timeout: 0s
                          resource_api_version: V3
                      header: x-token
              xds_matcher.matcher_list.matchers.0:
                predicate.single_predicate:
                  input: (as in apiKeyAuth, c6357ba4)
                  value_match.safe_regex:
                    google_re2: {}
                    regex: (?i)TRAC[EK]
                on_match.action:
                  name: skip
                  typed_config.@type: SkipFilter
          - name: envoy.filters.http.upstream_codec
            typed_config.@type: UpstreamCodec
        retry_policy:
          retry_on: connect-failure,refused-stream,reset-before-request
          num_retries: 5
          retry_host_predicate.0:
            name: envoy.retry_host_predicates.previous_hosts
            typed_config.@type: PreviousHostsPredicate
          host_selection_retry_max_attempts: "1000"
          retry_back_off:
            base_interval: 0.001s
            max_interval: 0.001s
    endpoint shop/app|80|credentials-1809325b:
      "@type": ClusterLoadAssignment
      cluster_name: shop/app|80|credentials-1809325b
    secret shop/filter/credential-50c467987c:
      "@type": Secret
      generic_secret.secret.inline_string: "[redacted]"
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - match.prefix: /
        route:
          weighted_clusters.clusters.0:
            name: shop/app|80|credentials-1809325b
            weight: 1
            typed_per_filter_config.gatewright.route.list:
              "@type": FilterChainConfigPerRoute
              filter_chain.filters.0:
                name: envoy.filters.http.header_mutation
                typed_config:
                  "@type": HeaderMutation
                  mutations.request_mutations.0:
                    remove_on_match.key_matcher.safe_regex.regex: x[-_.]token
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
    cluster shop/app|80: (removed)
    endpoint shop/app|80: (removed)
  - HTTPFilter Accepted: True Accepted
    HTTPRoute Accepted: (as in backendCredential, f491779b)
    cluster gatewright-providers|shop/filter/credential-8c59e964c1:
      "@type": Cluster
      lb_policy: CLUSTER_PROVIDED
      typed_extension_protocol_options.envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": HttpProtocolOptions
        explicit_http_config.http_protocol_options: {}
        http_filters:
          - name: envoy.filters.http.credential_injector
            typed_config:
              "@type": CredentialInjector
              overwrite: true
              allow_request_without_credential: true
              credential:
                name: envoy.http.injected_credentials.oauth2
                typed_config:
                  "@type": OAuth2
                  token_endpoint:
                    uri: http://id.example.com/token
                    cluster: shop/server|80|tokens
                    timeout: 10s
                  scopes.0: orders
                  client_credentials:
                    client_id: shop
                    client_secret:
                      name: shop/filter/credential-8c59e964c1
                      sds_config:
                        ads: {}
                        initial_fetch_timeout: 0s
                        resource_api_version: V3
                    auth_type: URL_ENCODED_BODY
                  token_fetch_retry_interval: 1s
                  endpoint_params.0:
                    name: audience
                    value: api
          - name: gatewright.hand_out_token
            typed_config:
              "@type": Lua
              default_source_code.inline_string: |
                local first_token_due = os.time() + 10

                function envoy_on_request(handle)
                  local token = handle:headers():get("authorization")
                  handle:respond({ [":status"] = token and "200" or os.time() < first_token_due and "425" or "424" }, token)
                end
              stat_prefix: hand_out_token
          - (as in backendCredential, 01762d94)
      cluster_type:
        name: envoy.clusters.aggregate
        typed_config:
          "@type": ClusterConfig
          clusters.0: gatewright-providers
    cluster shop/app|80|credentials-cbb82ebe:
      "@type": Cluster
      type: EDS
      eds_cluster_config.eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
      connect_timeout: 5s
      per_connection_buffer_limit_bytes: 32768
      lb_policy: LEAST_REQUEST
      circuit_breakers: (as in backendCredential, 5eacf6b0)
      common_lb_config.healthy_panic_threshold: {}
      upstream_connection_options.tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
      ignore_health_on_host_removal: true
      typed_extension_protocol_options.envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": HttpProtocolOptions
        common_http_protocol_options:
          idle_timeout: 0.900s
          max_headers_count: 1000
          max_response_headers_kb: 128
        explicit_http_config.http_protocol_options: {}
        http_filters:
          - name: gatewright.add_token
            typed_config:
              "@type": ExtensionWithMatcher
              extension_config:
                name: gatewright.add_token
                typed_config:
                  "@type": Lua
                  default_source_code.inline_string: (long text, db45f872)
                  stat_prefix: add_token
                  clear_route_cache: false
                  filter_context:
                    holder: gatewright-providers|shop/filter/credential-8c59e964c1
                    timer: gatewright-providers
                  shared_vm_id: gatewright
              xds_matcher: (as in backendCredential, b00d71a9)
          - (as in backendCredential, 01762d94)
        retry_policy: (as in backendCredential, 6cbee245)
    cluster shop/server|80|tokens:
      "@type": Cluster
      type: EDS
      eds_cluster_config.eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
      connect_timeout: 5s
      per_connection_buffer_limit_bytes: 32768
      lb_policy: LEAST_REQUEST
      circuit_breakers: (as in backendCredential, 5eacf6b0)
      common_lb_config.healthy_panic_threshold: {}
      upstream_connection_options.tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
      ignore_health_on_host_removal: true
      typed_extension_protocol_options.envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": HttpProtocolOptions
        common_http_protocol_options:
          idle_timeout: 0.900s
          max_headers_count: 1000
          max_response_headers_kb: 128
        explicit_http_config.http_protocol_options: {}
        http_filters:
          - name: gatewright.token_answer
            typed_config:
              "@type": Lua
              default_source_code.inline_string: (long text, 3349a5d6)
              stat_prefix: token_answer
              clear_route_cache: false
              filter_context: {}
              shared_vm_id: gatewright
          - (as in backendCredential, 01762d94)
        retry_policy: (as in backendCredential, 6cbee245)
    endpoint shop/app|80|credentials-cbb82ebe:
      "@type": ClusterLoadAssignment
      cluster_name: shop/app|80|credentials-cbb82ebe
    endpoint shop/server|80|tokens:
      "@type": ClusterLoadAssignment
      cluster_name: shop/server|80|tokens
    secret shop/filter/credential-8c59e964c1: (as in backendCredential, 2832b9c8)
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - match.prefix: /
        route:
          weighted_clusters.clusters.0:
            name: shop/app|80|credentials-cbb82ebe
            weight: 1
            typed_per_filter_config.gatewright.route.list:
              "@type": FilterChainConfigPerRoute
              filter_chain.filters.0:
                name: envoy.filters.http.header_mutation
                typed_config:
                  "@type": HeaderMutation
                  mutations.request_mutations.0:
                    remove_on_match.key_matcher.exact: authorization
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
    cluster shop/app|80: (removed)
    endpoint shop/app|80: (removed)
the last spec with except:
  HTTPFilter Accepted: True Accepted
  HTTPRoute Accepted: (as in backendCredential, f491779b)
  cluster gatewright-providers|shop/filter/credential-8c59e964c1: (as in backendCredential, 1762131b)
  cluster shop/app|80|credentials-cbb82ebe:
    "@type": Cluster
    type: EDS
    eds_cluster_config.eds_config:
      ads: {}
      initial_fetch_timeout: 0s
      resource_api_version: V3
    connect_timeout: 5s
    per_connection_buffer_limit_bytes: 32768
    lb_policy: LEAST_REQUEST
    circuit_breakers: (as in backendCredential, 5eacf6b0)
    common_lb_config.healthy_panic_threshold: {}
    upstream_connection_options.tcp_keepalive:
      keepalive_probes: 9
      keepalive_time: 180
      keepalive_interval: 30
    ignore_health_on_host_removal: true
    typed_extension_protocol_options.envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
      "@type": HttpProtocolOptions
      common_http_protocol_options:
        idle_timeout: 0.900s
        max_headers_count: 1000
        max_response_headers_kb: 128
      explicit_http_config.http_protocol_options: {}
      http_filters:
        - (as in backendCredential, 89a18178)
        - name: gatewright.add_token
          typed_config:
            "@type": ExtensionWithMatcher
            extension_config: (as in backendCredential, fbc62c3d)
            xds_matcher.matcher_list.matchers.0:
              predicate.or_matcher.predicate:
                - (as in backendCredential, b72925b4)
                - single_predicate:
                    input:
                      name: state
                      typed_config:
                        "@type": FilterStateInput
                        key: gatewright.except/shop/filter
                    value_match.exact: "true"
                - and_matcher.predicate:
                    - not_matcher.single_predicate:
                        input: (as in apiKeyAuth, 61fd344f)
                        value_match.safe_regex:
                          google_re2: {}
                          regex: /(?:(?:\.|%20)*(?:[^/?#;%\\. \t]|%(?i:2[1246-9a-d]|3[0-9acde]|5[0-9abd-f]|7[0-9a-e]|c[2-9a-f]|[4689abd-f][0-9a-f]))(?:(?:[^/?#;%\\.
                            \t]|%(?i:2[1246-9a-d]|3[0-9acde]|5[0-9abd-f]|7[0-9a-e]|c[2-9a-f]|[4689abd-f][0-9a-f]))|(?:\.|%20))*/)*(?:(?:\.|%20)*(?:[^/?#;%\\.
                            \t]|%(?i:2[1246-9a-d]|3[0-9acde]|5[0-9abd-f]|7[0-9a-e]|c[2-9a-f]|[4689abd-f][0-9a-f]))(?:(?:[^/?#;%\\.
                            \t]|%(?i:2[1246-9a-d]|3[0-9acde]|5[0-9abd-f]|7[0-9a-e]|c[2-9a-f]|[4689abd-f][0-9a-f]))|(?:\.|%20))*)?(?:\?.*)?
                    - single_predicate:
                        input: (as in apiKeyAuth, 61fd344f)
                        value_match.safe_regex:
                          google_re2: {}
                          regex: (?i)[^?]*(?:(?:[/\\]|%(?:25)*(?:2f|5c))(?:[ \t]|%(?:25)*20|%(?:25)*[01][0-9a-f])*(?:\.|%(?:25)*2e)(?:(?:\.|%(?:25)*2e)|(?:[
                            \t]|%(?:25)*20|%(?:25)*[01][0-9a-f]))*(?:(?:[/\\]|%(?:25)*(?:2f|5c))|[;?#]|%(?:25)*(?:3b|3f|23)|%(?:25)*[01][0-9a-f]|$)|%(?:25)*(?:c[01]|[ef]0%(?:25)*8|u[0-9a-f]{4}|[0-9a-f]?%(?:25)*(?:3[0-9]|[46][1-6]))).*|[^?]*%25[0-9a-f][0-9a-f].*|(?:[^?]*public).*
                - and_matcher.predicate:
                    - (as in apiKeyAuth, ea74f2ff)
                    - single_predicate:
                        input: (as in apiKeyAuth, 61fd344f)
                        value_match.safe_regex:
                          google_re2: {}
                          regex: (?:(?i)(?:(?:(?:;[^/?]*)?(?:/|%(?:2[Ff]|5[Cc])))+)public(?:(?:(?:(?:;[^/?]*)?(?:/|%(?:2[Ff]|5[Cc])))+)(?:[^/;?]|(?:(?:(?:;[^/?]*)?(?:/|%(?:2[Ff]|5[Cc])))+))*)?)(?:;[^/?]*)?(?:\?.*)?
                    - (as in backendCredential, bbab7d80)
                - single_predicate:
                    input:
                      name: header
                      typed_config:
                        "@type": HttpRequestHeaderMatchInput
                        header_name: x-original-url
                    value_match.safe_regex:
                      google_re2: {}
                      regex: .+
                - single_predicate:
                    input:
                      name: header
                      typed_config:
                        "@type": HttpRequestHeaderMatchInput
                        header_name: x-rewrite-url
                    value_match.safe_regex:
                      google_re2: {}
                      regex: .+
                - single_predicate:
                    input: (as in apiKeyAuth, be483dda)
                    value_match.safe_regex:
                      google_re2: {}
                      regex: .+
                - single_predicate:
                    input: (as in apiKeyAuth, 6eb78006)
                    value_match.safe_regex:
                      google_re2: {}
                      regex: .+
                - single_predicate:
                    input: (as in apiKeyAuth, cf5aad3c)
                    value_match.safe_regex:
                      google_re2: {}
                      regex: .+
              on_match: (as in backendCredential, 13da952b)
        - (as in backendCredential, 01762d94)
      retry_policy: (as in backendCredential, 6cbee245)
  cluster shop/server|80|tokens: (as in backendCredential, 791425fa)
  endpoint shop/app|80|credentials-cbb82ebe: (as in backendCredential, 2bfe479c)
  endpoint shop/server|80|tokens: (as in backendCredential, d979a874)
  secret shop/filter/credential-8c59e964c1: (as in backendCredential, 2832b9c8)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - (as in apiKeyAuth, 2beb04fc)
      - match.prefix: /
        route:
          weighted_clusters.clusters.0:
            name: shop/app|80|credentials-cbb82ebe
            weight: 1
            typed_per_filter_config:
              gatewright.route:
                "@type": FilterConfig
                config: {}
              gatewright.slot.0:
                "@type": CompositePerRoute
                matcher:
                  matcher_list.matchers.0:
                    predicate.or_matcher.predicate:
                      - (as in backendCredential, 931796fa)
                      - and_matcher.predicate:
                          - (as in apiKeyAuth, ea74f2ff)
                          - (as in apiKeyAuth, 33d49626)
                          - (as in apiKeyAuth, 3f15c149)
                    on_match.action:
                      name: except
                      typed_config:
                        "@type": ExecuteFilterAction
                        filter_chain.typed_config.0:
                          name: gatewright.except/shop/filter
                          typed_config:
                            "@type": Config
                            on_request_headers.0:
                              object_key: gatewright.except/shop/filter
                              format_string.text_format_source.inline_string: "true"
                              factory_key: envoy.string
                  on_no_match.matcher.on_no_match.action:
                    name: filters
                    typed_config:
                      "@type": ExecuteFilterAction
                      filter_chain.typed_config: (as in backendCredential, ffe5108a)
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
    typed_per_filter_config.gatewright.route/0:
      "@type": FilterChainConfigPerRoute
      filter_chain.filters.0:
        name: gatewright.route/1
        typed_config.@type: Config
  cluster shop/app|80: (removed)
  endpoint shop/app|80: (removed)
