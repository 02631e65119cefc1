each spec:
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    route shop/web|80+fast+host.typed_per_filter_config.gatewright.limit/shop/filter for HTTPRoute shop/app:
      "@type": LocalRateLimit
      stat_prefix: http_filter
      token_bucket:
        max_tokens: 10
        tokens_per_fill: 10
        fill_interval: 1s
      filter_enabled.default_value.numerator: 100
      filter_enforced.default_value.numerator: 100
      rate_limited_as_resource_exhausted: true
      enable_retry_after_header: true
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config:
          gatewright.route.list:
            "@type": FilterChainConfigPerRoute
            filter_chain.filters:
              - name: gatewright.limit/shop/filter for HTTPRoute shop/app
                typed_config: (as in localRateLimit, a675cb1d)
              - name: gatewright.backstop
                typed_config:
                  "@type": Config
                  on_request_headers:
                    - object_key: gatewright.route.limited.anonymous.enforce.0.pool
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: none/1
                      factory_key: envoy.string
                    - object_key: gatewright.route.limited.anonymous.enforce.0.bucket
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: "HezbZiYh69S "
                      factory_key: envoy.string
                    - object_key: gatewright.route.limited.anonymous.enforce.0.cost
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: "99990000"
                      factory_key: envoy.string
          gatewright.route.limited:
            "@type": FilterChainConfigPerRoute
            filter_chain.filters:
              - name: gatewright.route.limited/0
                typed_config.@type: Config
              - name: gatewright.route.middle
                typed_config.@type: Config
              - name: gatewright.backstop.anonymous.audit
                typed_config.@type: Config
              - name: gatewright.backstop.authenticated.enforce
                typed_config.@type: Config
              - name: gatewright.backstop.authenticated.audit
                typed_config.@type: Config
              - name: gatewright.backstop
                typed_config:
                  "@type": LocalRateLimit
                  stat_prefix: backstop
                  filter_enabled.default_value.numerator: 100
                  filter_enforced.default_value.numerator: 100
                  response_headers_to_add.0:
                    header:
                      key: retry-after
                      value: "1"
                  descriptors.0:
                    entries.0:
                      key: x-gatewright-enforce
                      value: "true"
                    token_bucket:
                      tokens_per_fill: 1
                      fill_interval: 1s
                  always_consume_default_token_bucket: false
                  rate_limited_as_resource_exhausted: true
                  rate_limits.0:
                    actions.0:
                      request_headers:
                        header_name: x-gatewright-enforce
                        descriptor_key: x-gatewright-enforce
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    route shop/web|80+fast+host.typed_per_filter_config.gatewright.limit/shop/filter for HTTPRoute shop/app:
      "@type": LocalRateLimit
      stat_prefix: backstop
      token_bucket:
        max_tokens: 4294967295
        tokens_per_fill: 4294967295
        fill_interval: 1s
      filter_enabled.default_value.numerator: 100
      filter_enforced.default_value: {}
      descriptors.0:
        entries.0:
          key: key
        token_bucket:
          max_tokens: 10
          tokens_per_fill: 10
          fill_interval: 1s
      request_headers_to_add_when_not_enforced.0:
        header:
          key: x-gatewright-audit
          value: "true"
        append_action: OVERWRITE_IF_EXISTS_OR_ADD
      always_consume_default_token_bucket: false
      rate_limited_as_resource_exhausted: true
      rate_limits.0:
        actions.0:
          metadata:
            descriptor_key: key
            metadata_key:
              key: gatewright.route.digests
              path.0:
                key: header=x-team
            default_value: none
      max_dynamic_descriptors: 100
      enable_retry_after_header: true
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config:
          gatewright.route.list:
            "@type": FilterChainConfigPerRoute
            filter_chain.filters:
              - name: gatewright.limit_key
                typed_config:
                  "@type": Lua
                  default_source_code: (as in globalRateLimit, 9d3e2e05)
                  stat_prefix: limit_key
                  clear_route_cache: false
                  filter_context:
                    namespace: gatewright.route.digests
                    key: header=x-team
                    headers.0: x-team
                    metadata: []
                  shared_vm_id: gatewright
              - name: gatewright.limit/shop/filter for HTTPRoute shop/app
                typed_config:
                  "@type": LocalRateLimit
                  stat_prefix: backstop
                  token_bucket:
                    max_tokens: 4294967295
                    tokens_per_fill: 4294967295
                    fill_interval: 1s
                  filter_enabled.default_value.numerator: 100
                  filter_enforced.default_value: {}
                  descriptors: (as in localRateLimit, 855b1f49)
                  request_headers_to_add_when_not_enforced: (as in localRateLimit, 1cc5a959)
                  always_consume_default_token_bucket: false
                  rate_limited_as_resource_exhausted: true
                  rate_limits: (as in localRateLimit, be48d0a5)
                  max_dynamic_descriptors: 10000
                  enable_retry_after_header: true
              - name: gatewright.backstop
                typed_config:
                  "@type": Config
                  on_request_headers:
                    - object_key: gatewright.route.limited.anonymous.audit.0.pool
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: "1"
                      factory_key: envoy.string
                    - object_key: gatewright.route.limited.anonymous.audit.0.bucket
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: 0GtA6_fBfyb %DYNAMIC_METADATA(gatewright.route.digests:header=x-team)%
                      factory_key: envoy.string
                    - object_key: gatewright.route.limited.anonymous.audit.0.cost
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: "99990000"
                      factory_key: envoy.string
          gatewright.route.limited:
            "@type": FilterChainConfigPerRoute
            filter_chain.filters:
              - (as in localRateLimit, 57ed20da)
              - (as in localRateLimit, acbe2d7e)
              - name: gatewright.backstop.anonymous.enforce
                typed_config.@type: Config
              - (as in localRateLimit, 7e8b17ac)
              - (as in localRateLimit, c9db7251)
              - name: gatewright.backstop
                typed_config:
                  "@type": LocalRateLimit
                  stat_prefix: http_filter
                  filter_enabled.default_value.numerator: 100
                  descriptors.0:
                    entries.0:
                      key: x-gatewright-audit
                      value: "true"
                    token_bucket:
                      tokens_per_fill: 1
                      fill_interval: 1s
                  always_consume_default_token_bucket: false
                  rate_limits.0:
                    actions.0:
                      request_headers:
                        header_name: x-gatewright-audit
                        descriptor_key: x-gatewright-audit
              - name: gatewright.backstop
                typed_config:
                  "@type": HeaderMutation
                  mutations.request_mutations.0:
                    remove: x-gatewright-audit
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    route shop/web|80+fast+host.typed_per_filter_config.gatewright.limit/shop/filter for HTTPRoute shop/app:
      "@type": LocalRateLimit
      stat_prefix: http_filter
      status.code: ServiceUnavailable
      token_bucket:
        max_tokens: 4294967295
        tokens_per_fill: 4294967295
        fill_interval: 1s
      filter_enabled.default_value.numerator: 100
      filter_enforced.default_value.numerator: 100
      descriptors.0:
        entries:
          - key: remote_address
          - key: key
        token_bucket:
          max_tokens: 150
          tokens_per_fill: 100
          fill_interval: 60s
      always_consume_default_token_bucket: false
      rate_limits.0:
        actions:
          - remote_address_match:
              descriptor_value: any
              descriptor_key: remote_address
              address_matcher:
                ranges:
                  - address_prefix: 10.0.0.0
                    prefix_len: 8
                  - address_prefix: ::ffff:10.0.0.0
                    prefix_len: 104
                invert_match: true
          - metadata:
              descriptor_key: key
              metadata_key:
                key: gatewright.route.digests
                path.0:
                  key: network=56
              default_value: none
      max_dynamic_descriptors: 10000
      enable_retry_after_header: true
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config:
          gatewright.route.list:
            "@type": FilterChainConfigPerRoute
            filter_chain.filters:
              - name: gatewright.limit_key
                typed_config:
                  "@type": Lua
                  default_source_code: (as in globalRateLimit, 9d3e2e05)
                  stat_prefix: limit_key
                  clear_route_cache: false
                  filter_context:
                    namespace: gatewright.route.digests
                    key: network=56
                    headers: []
                    network: 56
                    metadata: []
                  shared_vm_id: gatewright
              - name: gatewright.limit/shop/filter for HTTPRoute shop/app
                typed_config: (as in localRateLimit, 8e9d850c)
              - name: gatewright.backstop
                typed_config:
                  "@type": RBAC
                  shadow_rules.policies.policy:
                    permissions.0:
                      any: true
                    principals:
                      - remote_ip:
                          address_prefix: 10.0.0.0
                          prefix_len: 8
                      - remote_ip:
                          address_prefix: ::ffff:10.0.0.0
                          prefix_len: 104
                  shadow_rules_stat_prefix: gatewright.route.limited.anonymous.enforce.0
              - name: gatewright.backstop
                typed_config:
                  "@type": Config
                  on_request_headers:
                    - object_key: gatewright.route.limited.anonymous.enforce.0.pool
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: given/60%DYNAMIC_METADATA(envoy.filters.http.rbac:gatewright.route.limited.anonymous.enforce.0shadow_effective_policy_id)%
                      factory_key: envoy.string
                    - object_key: gatewright.route.limited.anonymous.enforce.0.bucket
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: 33ty4HKd23z any %DYNAMIC_METADATA(gatewright.route.digests:network=56)%
                      factory_key: envoy.string
                    - object_key: gatewright.route.limited.anonymous.enforce.0.cost
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: "6666000"
                      factory_key: envoy.string
              - name: gatewright.backstop
                typed_config:
                  "@type": RBAC
                  shadow_rules: (as in localRateLimit, fd60b814)
                  shadow_rules_stat_prefix: gatewright.route.limited.anonymous.enforce.1
              - name: gatewright.backstop
                typed_config:
                  "@type": Config
                  on_request_headers:
                    - object_key: gatewright.route.limited.anonymous.enforce.1.pool
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: given/120%DYNAMIC_METADATA(envoy.filters.http.rbac:gatewright.route.limited.anonymous.enforce.1shadow_effective_policy_id)%
                      factory_key: envoy.string
                    - object_key: gatewright.route.limited.anonymous.enforce.1.bucket
                      format_string: (as in localRateLimit, 584e37ff)
                      factory_key: envoy.string
                    - object_key: gatewright.route.limited.anonymous.enforce.1.cost
                      format_string:
                        omit_empty_values: true
                        text_format_source.inline_string: "4999500"
                      factory_key: envoy.string
          gatewright.route.limited:
            "@type": FilterChainConfigPerRoute
            filter_chain.filters:
              - (as in localRateLimit, 57ed20da)
              - (as in localRateLimit, acbe2d7e)
              - (as in localRateLimit, c9007994)
              - (as in localRateLimit, 7e8b17ac)
              - (as in localRateLimit, c9db7251)
              - name: gatewright.backstop
                typed_config:
                  "@type": LocalRateLimit
                  stat_prefix: http_filter
                  status.code: ServiceUnavailable
                  filter_enabled.default_value.numerator: 100
                  filter_enforced.default_value.numerator: 100
                  descriptors: (as in localRateLimit, cb9b03f2)
                  always_consume_default_token_bucket: false
                  rate_limits: (as in localRateLimit, c5046336)
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
the last spec with except:
  Gateway gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets it
  HTTPFilter Accepted: True Accepted
  extension gatewright.chain-limit/80.typed_config:
    stat_prefix: http_filter
    status.code: ServiceUnavailable
    token_bucket:
      max_tokens: 4294967295
      tokens_per_fill: 4294967295
    filter_enabled.default_value.numerator: 100
    filter_enforced.default_value.numerator: 100
    descriptors.0:
      entries:
        - key: remote_address
          value: any
        - key: masked_remote_address
      token_bucket:
        max_tokens: 150
        tokens_per_fill: 100
        fill_interval: 60s
    always_consume_default_token_bucket: false
    rate_limits.0:
      actions:
        - (as in localRateLimit, 1484c56c)
        - masked_remote_address:
            v4_prefix_mask_len: 32
            v6_prefix_mask_len: 56
    max_dynamic_descriptors: 100000
    enable_retry_after_header: true
  route shop/web|80+fast+host.typed_per_filter_config.gatewright.limit/shop/filter for Gateway shop/web: (as in localRateLimit, 8e9d850c)
  virtualHost shop/web|80+fast+host/*:
    "@type": VirtualHost
    domains.0: "*"
    routes: (as in apiKeyAuth, 9410f104)
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterChainConfigPerRoute
        filter_chain.filters:
          - (as in localRateLimit, c9007994)
          - (as in localRateLimit, 7e8b17ac)
          - (as in localRateLimit, c9db7251)
          - (as in localRateLimit, 9cc0d6d2)
      gatewright.listener.first:
        "@type": FilterChainConfigPerRoute
        filter_chain.filters:
          - (as in apiKeyAuth, 84904bb6)
          - (as in apiKeyAuth, c7e5af7e)
          - (as in localRateLimit, c1ba5941)
          - name: gatewright.limit/shop/filter for Gateway shop/web
            typed_config: (as in localRateLimit, 8e9d850c)
          - name: gatewright.backstop
            typed_config:
              "@type": RBAC
              shadow_rules: (as in localRateLimit, fd60b814)
              shadow_rules_stat_prefix: gatewright.listener.anonymous.enforce.0
          - name: gatewright.backstop
            typed_config:
              "@type": Config
              on_request_headers:
                - object_key: gatewright.listener.anonymous.enforce.0.pool
                  format_string:
                    omit_empty_values: true
                    text_format_source.inline_string: given/60%DYNAMIC_METADATA(envoy.filters.http.rbac:gatewright.listener.anonymous.enforce.0shadow_effective_policy_id)%
                  factory_key: envoy.string
                - object_key: gatewright.listener.anonymous.enforce.0.bucket
                  format_string:
                    omit_empty_values: true
                    text_format_source.inline_string: wOOGj9s6vA6 any %DYNAMIC_METADATA(gatewright.route.digests:network=56)%
                  factory_key: envoy.string
                - object_key: gatewright.listener.anonymous.enforce.0.cost
                  format_string:
                    omit_empty_values: true
                    text_format_source.inline_string: "6666000"
                  factory_key: envoy.string
          - name: gatewright.backstop
            typed_config:
              "@type": RBAC
              shadow_rules: (as in localRateLimit, fd60b814)
              shadow_rules_stat_prefix: gatewright.listener.anonymous.enforce.1
          - name: gatewright.backstop
            typed_config:
              "@type": Config
              on_request_headers:
                - object_key: gatewright.listener.anonymous.enforce.1.pool
                  format_string:
                    omit_empty_values: true
                    text_format_source.inline_string: given/120%DYNAMIC_METADATA(envoy.filters.http.rbac:gatewright.listener.anonymous.enforce.1shadow_effective_policy_id)%
                  factory_key: envoy.string
                - object_key: gatewright.listener.anonymous.enforce.1.bucket
                  format_string: (as in localRateLimit, 7b044451)
                  factory_key: envoy.string
                - object_key: gatewright.listener.anonymous.enforce.1.cost
                  format_string:
                    omit_empty_values: true
                    text_format_source.inline_string: "4999500"
                  factory_key: envoy.string
          - (as in apiKeyAuth, 1961be33)
          - (as in bodyLimit, 317ac504)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes: (as in apiKeyAuth, 5df47d7f)
    typed_per_filter_config:
      gatewright.listener: (as in localRateLimit, 02ba1d31)
      gatewright.listener.first: (as in localRateLimit, fc070403)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
