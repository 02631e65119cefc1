listener:
  - "@type": type.googleapis.com/envoy.config.listener.v3.Listener
    name: tcp-80
    address:
      socket_address:
        address: 0.0.0.0
        port_value: 80
    filter_chains:
      - filter_chain_match: {}
        filters:
          - name: envoy.filters.network.http_connection_manager
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
              stat_prefix: tcp-80
              route_config:
                name: infra/gw/http-80
              http_filters:
                - name: gatewright.dot-segments
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault
                    abort:
                      http_status: 400
                      percentage:
                        numerator: 100
                    headers:
                      - name: :path
                        string_match:
                          contains: .;
                      - name: :path
                        string_match:
                          safe_regex:
                            regex: "[^?]*/\\.\\.?;.*"
                - name: gatewright.authn/tcp-80
                  config_discovery:
                    config_source:
                      ads: {}
                      initial_fetch_timeout: 0s
                      resource_api_version: V3
                    type_urls:
                      - type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                - name: gatewright.listener
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                    default_filter_chain:
                      filters:
                        - name: gatewright.listener.first
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                            extension_config:
                              name: gatewright.listener.first
                              typed_config:
                                "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                            xds_matcher: {}
                        - name: gatewright.backstop.buckets
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
                            stat_prefix: backstop
                            filter_enabled:
                              default_value:
                                numerator: 100
                            descriptors:
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "1"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 1s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "5"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 5s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "10"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 10s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "30"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 30s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "60"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 60s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "300"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 300s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "900"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 900s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "3600"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 3600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "21600"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 21600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "86400"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 86400s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "1"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 1s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "5"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 5s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "10"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 10s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "30"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 30s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "60"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 60s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "300"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 300s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "900"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 900s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "3600"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 3600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "21600"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 21600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "86400"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 86400s
                            request_headers_to_add_when_not_enforced:
                              - header:
                                  key: x-gatewright-limited
                                  value: "true"
                            always_consume_default_token_bucket: false
                            rate_limits:
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all0
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all0
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:all0:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all1
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all1
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:all1:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all2
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all2
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:all2:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all3
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all3
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:all3:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client0
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client0
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.listener.client0shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:client0:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client1
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client1
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.listener.client1shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:client1:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client2
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client2
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.listener.client2shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:client2:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client3
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client3
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.listener.client3shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:client3:cost)%"
                            max_dynamic_descriptors: 100000
                  disabled: true
                - name: envoy.filters.http.cors
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.cors.v3.Cors
                  disabled: true
                - name: gatewright.early
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                  disabled: true
                - name: gatewright.authz/tcp-80
                  config_discovery:
                    config_source:
                      ads: {}
                      initial_fetch_timeout: 0s
                      resource_api_version: V3
                    type_urls:
                      - type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                - name: gatewright.route
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                    default_filter_chain:
                      filters:
                        - name: gatewright.route/0
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                            extension_config:
                              name: gatewright.route/0
                              typed_config:
                                "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                default_filter_chain:
                                  filters:
                                    - name: gatewright.slot.0
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                    - name: gatewright.slot.1
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                    - name: gatewright.route/1
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                                        extension_config:
                                          name: gatewright.route/1
                                          typed_config:
                                            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                            default_filter_chain:
                                              filters:
                                                - name: gatewright.slot.2
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.3
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.4
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.5
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.route/2
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                                                    extension_config:
                                                      name: gatewright.route/2
                                                      typed_config:
                                                        "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                                        default_filter_chain:
                                                          filters:
                                                            - name: gatewright.slot.6
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.7
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.8
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.9
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.10
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.11
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.12
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.13
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.14
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.15
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.16
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.17
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.18
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.19
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.20
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.21
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                    xds_matcher: {}
                                        xds_matcher: {}
                            xds_matcher: {}
                  disabled: true
                - name: gatewright.route.limited
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                    default_filter_chain:
                      filters:
                        - name: gatewright.backstop.buckets
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
                            stat_prefix: backstop
                            filter_enabled:
                              default_value:
                                numerator: 100
                            descriptors:
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "1"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 1s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "5"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 5s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "10"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 10s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "30"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 30s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "60"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 60s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "300"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 300s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "900"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 900s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "3600"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 3600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "21600"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 21600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "86400"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 86400s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "1"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 1s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "5"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 5s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "10"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 10s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "30"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 30s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "60"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 60s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "300"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 300s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "900"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 900s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "3600"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 3600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "21600"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 21600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "86400"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 86400s
                            request_headers_to_add_when_not_enforced:
                              - header:
                                  key: x-gatewright-limited
                                  value: "true"
                            always_consume_default_token_bucket: false
                            rate_limits:
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all0
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all0
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:all0:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all1
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all1
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:all1:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all2
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all2
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:all2:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all3
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all3
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:all3:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client0
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client0
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.route.limited.client0shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:client0:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client1
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client1
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.route.limited.client1shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:client1:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client2
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client2
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.route.limited.client2shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:client2:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client3
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client3
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.route.limited.client3shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:client3:cost)%"
                            max_dynamic_descriptors: 100000
                        - name: gatewright.route.limited/0
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                            extension_config:
                              name: gatewright.route.limited/0
                              typed_config:
                                "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                default_filter_chain:
                                  filters:
                                    - name: gatewright.slot.22
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                    - name: gatewright.slot.23
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                    - name: gatewright.route.limited/1
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                                        extension_config:
                                          name: gatewright.route.limited/1
                                          typed_config:
                                            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                            default_filter_chain:
                                              filters:
                                                - name: gatewright.slot.24
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.25
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.26
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.27
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.route.limited/2
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                                                    extension_config:
                                                      name: gatewright.route.limited/2
                                                      typed_config:
                                                        "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                                        default_filter_chain:
                                                          filters:
                                                            - name: gatewright.slot.28
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.29
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.30
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.31
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.32
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.33
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.34
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.35
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.36
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.37
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.38
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.39
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                    xds_matcher: {}
                                        xds_matcher: {}
                            xds_matcher: {}
                  disabled: true
                - name: gatewright.last/tcp-80
                  config_discovery:
                    config_source:
                      ads: {}
                      initial_fetch_timeout: 0s
                      resource_api_version: V3
                    type_urls:
                      - type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                - name: envoy.filters.http.router
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
              http_protocol_options:
                accept_http_10: true
                ignore_http_11_upgrade:
                  - prefix: TLS/
                    ignore_case: true
                  - prefix: HTTP/
                    ignore_case: true
                  - prefix: h2
                    ignore_case: true
              http2_protocol_options:
                max_concurrent_streams: 100
                initial_stream_window_size: 524288
                initial_connection_window_size: 4194304
                max_header_field_size_kb: 128
              use_remote_address: true
              upgrade_configs:
                - upgrade_type: websocket
                - upgrade_type: spdy/3.1
              stream_idle_timeout: 60s
              max_request_headers_kb: 128
              normalize_path: true
              merge_slashes: true
              server_header_transformation: PASS_THROUGH
              common_http_protocol_options:
                idle_timeout: 0s
                max_headers_count: 1000
              request_headers_timeout: 60s
              path_with_escaped_slashes_action: UNESCAPE_AND_REDIRECT
              strip_trailing_host_dot: true
              scheme_header_transformation:
                match_upstream: true
              early_header_mutation_extensions:
                - name: envoy.http.early_header_mutation.header_mutation
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.http.early_header_mutation.header_mutation.v3.HeaderMutation
                    mutations:
                      - remove_on_match:
                          key_matcher:
                            safe_regex:
                              regex: ^x[-_](?:forwarded[-_].*|real[-_]ip)
                      - remove_on_match:
                          key_matcher:
                            exact: forwarded
        name: http
        transport_socket_connect_timeout: 10s
      - filter_chain_match:
          source_prefix_ranges:
            - address_prefix: 10.0.0.0
              prefix_len: 8
            - address_prefix: ::ffff:10.0.0.0
              prefix_len: 104
        filters:
          - name: envoy.filters.network.http_connection_manager
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
              stat_prefix: tcp-80
              route_config:
                name: infra/gw/http-80
              http_filters:
                - name: gatewright.unreadable-address
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
                    matcher:
                      matcher_tree:
                        input:
                          name: port
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.matching.common_inputs.network.v3.SourcePortInput
                        exact_match_map:
                          map:
                            "0":
                              action:
                                name: allow
                                typed_config:
                                  "@type": type.googleapis.com/envoy.config.rbac.v3.Action
                                  name: allow
                      on_no_match:
                        matcher:
                          matcher_list:
                            matchers:
                              - predicate:
                                  single_predicate:
                                    input:
                                      name: x-forwarded-for
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.type.matcher.v3.HttpRequestHeaderMatchInput
                                        header_name: x-forwarded-for
                                    value_match:
                                      safe_regex:
                                        google_re2: {}
                                        regex: (?:[^,]*,){1}\C*
                                on_match:
                                  action:
                                    name: unreadable-x-forwarded-for
                                    typed_config:
                                      "@type": type.googleapis.com/envoy.config.rbac.v3.Action
                                      name: unreadable-x-forwarded-for
                                      action: DENY
                          on_no_match:
                            action:
                              name: allow
                              typed_config:
                                "@type": type.googleapis.com/envoy.config.rbac.v3.Action
                                name: allow
                - name: gatewright.dot-segments
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault
                    abort:
                      http_status: 400
                      percentage:
                        numerator: 100
                    headers:
                      - name: :path
                        string_match:
                          contains: .;
                      - name: :path
                        string_match:
                          safe_regex:
                            regex: "[^?]*/\\.\\.?;.*"
                - name: gatewright.authn/tcp-80
                  config_discovery:
                    config_source:
                      ads: {}
                      initial_fetch_timeout: 0s
                      resource_api_version: V3
                    type_urls:
                      - type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                - name: gatewright.listener
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                    default_filter_chain:
                      filters:
                        - name: gatewright.listener.first
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                            extension_config:
                              name: gatewright.listener.first
                              typed_config:
                                "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                            xds_matcher: {}
                        - name: gatewright.backstop.buckets
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
                            stat_prefix: backstop
                            filter_enabled:
                              default_value:
                                numerator: 100
                            descriptors:
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "1"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 1s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "5"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 5s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "10"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 10s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "30"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 30s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "60"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 60s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "300"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 300s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "900"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 900s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "3600"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 3600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "21600"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 21600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "86400"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 86400s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "1"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 1s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "5"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 5s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "10"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 10s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "30"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 30s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "60"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 60s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "300"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 300s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "900"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 900s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "3600"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 3600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "21600"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 21600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "86400"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 86400s
                            request_headers_to_add_when_not_enforced:
                              - header:
                                  key: x-gatewright-limited
                                  value: "true"
                            always_consume_default_token_bucket: false
                            rate_limits:
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all0
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all0
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:all0:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all1
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all1
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:all1:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all2
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all2
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:all2:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all3
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: all3
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:all3:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client0
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client0
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.listener.client0shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:client0:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client1
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client1
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.listener.client1shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:client1:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client2
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client2
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.listener.client2shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:client2:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client3
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.listener
                                        path:
                                          - key: client3
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.listener.client3shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.listener:client3:cost)%"
                            max_dynamic_descriptors: 100000
                  disabled: true
                - name: envoy.filters.http.cors
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.cors.v3.Cors
                  disabled: true
                - name: gatewright.early
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                  disabled: true
                - name: gatewright.authz/tcp-80
                  config_discovery:
                    config_source:
                      ads: {}
                      initial_fetch_timeout: 0s
                      resource_api_version: V3
                    type_urls:
                      - type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                - name: gatewright.route
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                    default_filter_chain:
                      filters:
                        - name: gatewright.route/0
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                            extension_config:
                              name: gatewright.route/0
                              typed_config:
                                "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                default_filter_chain:
                                  filters:
                                    - name: gatewright.slot.0
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                    - name: gatewright.slot.1
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                    - name: gatewright.route/1
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                                        extension_config:
                                          name: gatewright.route/1
                                          typed_config:
                                            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                            default_filter_chain:
                                              filters:
                                                - name: gatewright.slot.2
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.3
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.4
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.5
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.route/2
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                                                    extension_config:
                                                      name: gatewright.route/2
                                                      typed_config:
                                                        "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                                        default_filter_chain:
                                                          filters:
                                                            - name: gatewright.slot.6
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.7
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.8
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.9
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.10
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.11
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.12
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.13
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.14
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.15
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.16
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.17
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.18
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.19
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.20
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.21
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                    xds_matcher: {}
                                        xds_matcher: {}
                            xds_matcher: {}
                  disabled: true
                - name: gatewright.route.limited
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                    default_filter_chain:
                      filters:
                        - name: gatewright.backstop.buckets
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit
                            stat_prefix: backstop
                            filter_enabled:
                              default_value:
                                numerator: 100
                            descriptors:
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "1"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 1s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "5"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 5s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "10"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 10s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "30"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 30s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "60"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 60s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "300"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 300s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "900"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 900s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "3600"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 3600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "21600"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 21600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "86400"
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 86400s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "1"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 1s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "5"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 5s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "10"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 10s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "30"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 30s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "60"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 60s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "300"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 300s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "900"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 900s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "3600"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 3600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "21600"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 21600s
                              - entries:
                                  - key: limit
                                  - key: time
                                    value: "86400"
                                  - key: remote_address
                                  - key: exempt
                                    value: no
                                token_bucket:
                                  max_tokens: 1000000000
                                  tokens_per_fill: 1000000000
                                  fill_interval: 86400s
                            request_headers_to_add_when_not_enforced:
                              - header:
                                  key: x-gatewright-limited
                                  value: "true"
                            always_consume_default_token_bucket: false
                            rate_limits:
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all0
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all0
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:all0:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all1
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all1
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:all1:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all2
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all2
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:all2:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all3
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: all3
                                          - key: time
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:all3:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client0
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client0
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.route.limited.client0shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:client0:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client1
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client1
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.route.limited.client1shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:client1:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client2
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client2
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.route.limited.client2shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:client2:cost)%"
                              - actions:
                                  - metadata:
                                      descriptor_key: limit
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client3
                                          - key: limit
                                  - metadata:
                                      descriptor_key: time
                                      metadata_key:
                                        key: gatewright.route.limited
                                        path:
                                          - key: client3
                                          - key: time
                                  - remote_address: {}
                                  - metadata:
                                      descriptor_key: exempt
                                      metadata_key:
                                        key: envoy.filters.http.rbac
                                        path:
                                          - key: gatewright.route.limited.client3shadow_effective_policy_id
                                      default_value: no
                                hits_addend:
                                  format: "%DYNAMIC_METADATA(gatewright.route.limited:client3:cost)%"
                            max_dynamic_descriptors: 100000
                        - name: gatewright.route.limited/0
                          typed_config:
                            "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                            extension_config:
                              name: gatewright.route.limited/0
                              typed_config:
                                "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                default_filter_chain:
                                  filters:
                                    - name: gatewright.slot.22
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                    - name: gatewright.slot.23
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                    - name: gatewright.route.limited/1
                                      typed_config:
                                        "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                                        extension_config:
                                          name: gatewright.route.limited/1
                                          typed_config:
                                            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                            default_filter_chain:
                                              filters:
                                                - name: gatewright.slot.24
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.25
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.26
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.slot.27
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                - name: gatewright.route.limited/2
                                                  typed_config:
                                                    "@type": type.googleapis.com/envoy.extensions.common.matching.v3.ExtensionWithMatcher
                                                    extension_config:
                                                      name: gatewright.route.limited/2
                                                      typed_config:
                                                        "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                                                        default_filter_chain:
                                                          filters:
                                                            - name: gatewright.slot.28
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.29
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.30
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.31
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.32
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.33
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.34
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.35
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.36
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.37
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.38
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                            - name: gatewright.slot.39
                                                              typed_config:
                                                                "@type": type.googleapis.com/envoy.extensions.filters.http.composite.v3.Composite
                                                    xds_matcher: {}
                                        xds_matcher: {}
                            xds_matcher: {}
                  disabled: true
                - name: gatewright.last/tcp-80
                  config_discovery:
                    config_source:
                      ads: {}
                      initial_fetch_timeout: 0s
                      resource_api_version: V3
                    type_urls:
                      - type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfig
                - name: envoy.filters.http.router
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router
              http_protocol_options:
                accept_http_10: true
                ignore_http_11_upgrade:
                  - prefix: TLS/
                    ignore_case: true
                  - prefix: HTTP/
                    ignore_case: true
                  - prefix: h2
                    ignore_case: true
              http2_protocol_options:
                max_concurrent_streams: 100
                initial_stream_window_size: 524288
                initial_connection_window_size: 4194304
                max_header_field_size_kb: 128
              upgrade_configs:
                - upgrade_type: websocket
                - upgrade_type: spdy/3.1
              stream_idle_timeout: 60s
              max_request_headers_kb: 128
              normalize_path: true
              merge_slashes: true
              server_header_transformation: PASS_THROUGH
              common_http_protocol_options:
                idle_timeout: 0s
                max_headers_count: 1000
              request_headers_timeout: 60s
              path_with_escaped_slashes_action: UNESCAPE_AND_REDIRECT
              original_ip_detection_extensions:
                - name: envoy.http.original_ip_detection.xff
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.http.original_ip_detection.xff.v3.XffConfig
                    xff_trusted_cidrs:
                      cidrs:
                        - address_prefix: 10.0.0.0
                          prefix_len: 8
                        - address_prefix: ::ffff:10.0.0.0
                          prefix_len: 104
                    skip_xff_append: false
              strip_trailing_host_dot: true
              scheme_header_transformation:
                match_upstream: true
              early_header_mutation_extensions:
                - name: envoy.http.early_header_mutation.header_mutation
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.http.early_header_mutation.header_mutation.v3.HeaderMutation
                    mutations:
                      - remove_on_match:
                          key_matcher:
                            safe_regex:
                              regex: ^x(?:(?:-forwarded_|_forwarded[-_]).*|-real_ip|_real[-_]ip)
                      - remove_on_match:
                          key_matcher:
                            exact: x-envoy-external-address
                      - append:
                          header:
                            key: x-forwarded-for
                            value: '%CEL(request.headers["x-forwarded-for"].contains(":") && request.headers["x-forwarded-for"].matches(r"^(.*,|)[
                              \t]*(?:\[?::[fF]{4}:(\d+\.[\d.]+)\]?(?::\d+)?|(\d+\.[\d.]+):\d+|\[([\w:.]+)\](?::\d+)?)[ \t]*(,.*|)$") ?
                              re.extract(request.headers["x-forwarded-for"], r"^(.*,|)[
                              \t]*(?:\[?::[fF]{4}:(\d+\.[\d.]+)\]?(?::\d+)?|(\d+\.[\d.]+):\d+|\[([\w:.]+)\](?::\d+)?)[ \t]*(,.*|)$",
                              r"\1\2\3\4\5") : "")%'
                          append_action: OVERWRITE_IF_EXISTS
                      - append:
                          header:
                            key: x-forwarded-for
                            value: '%CEL(request.headers["x-forwarded-for"].contains(":") && request.headers["x-forwarded-for"].matches(r"^(.*,|)[
                              \t]*(?:\[?::[fF]{4}:(\d+\.[\d.]+)\]?(?::\d+)?|(\d+\.[\d.]+):\d+|\[([\w:.]+)\](?::\d+)?)[ \t]*(,.*|)$") ?
                              re.extract(request.headers["x-forwarded-for"], r"^(.*,|)[
                              \t]*(?:\[?::[fF]{4}:(\d+\.[\d.]+)\]?(?::\d+)?|(\d+\.[\d.]+):\d+|\[([\w:.]+)\](?::\d+)?)[ \t]*(,.*|)$",
                              r"\1\2\3\4\5") : "")%'
                          append_action: OVERWRITE_IF_EXISTS
                      - append:
                          header:
                            key: x-forwarded-for
                            value: '%CEL(request.headers["x-forwarded-for"].contains(":") && request.headers["x-forwarded-for"].matches(r"^(.*,|)[
                              \t]*(?:\[?::[fF]{4}:(\d+\.[\d.]+)\]?(?::\d+)?|(\d+\.[\d.]+):\d+|\[([\w:.]+)\](?::\d+)?)[ \t]*(,.*|)$") ?
                              re.extract(request.headers["x-forwarded-for"], r"^(.*,|)[
                              \t]*(?:\[?::[fF]{4}:(\d+\.[\d.]+)\]?(?::\d+)?|(\d+\.[\d.]+):\d+|\[([\w:.]+)\](?::\d+)?)[ \t]*(,.*|)$",
                              r"\1\2\3\4\5") : "")%'
                          append_action: OVERWRITE_IF_EXISTS
                      - append:
                          header:
                            key: x-forwarded-for
                            value: '%CEL(request.headers["x-forwarded-for"].contains(":") && request.headers["x-forwarded-for"].matches(r"^(.*,|)[
                              \t]*(?:\[?::[fF]{4}:(\d+\.[\d.]+)\]?(?::\d+)?|(\d+\.[\d.]+):\d+|\[([\w:.]+)\](?::\d+)?)[ \t]*(,.*|)$") ?
                              re.extract(request.headers["x-forwarded-for"], r"^(.*,|)[
                              \t]*(?:\[?::[fF]{4}:(\d+\.[\d.]+)\]?(?::\d+)?|(\d+\.[\d.]+):\d+|\[([\w:.]+)\](?::\d+)?)[ \t]*(,.*|)$",
                              r"\1\2\3\4\5") : "")%'
                          append_action: OVERWRITE_IF_EXISTS
        name: http of trusted proxies
        transport_socket_connect_timeout: 10s
    per_connection_buffer_limit_bytes: 32768
    stat_prefix: tcp-80
  - "@type": type.googleapis.com/envoy.config.listener.v3.Listener
    name: tcp-9000
    address:
      socket_address:
        address: 0.0.0.0
        port_value: 9000
    filter_chains:
      - filter_chain_match: {}
        filters:
          - name: envoy.filters.network.tcp_proxy
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
              stat_prefix: tcp-9000
              cluster: team-a/app|80
              max_connect_attempts: 20
              idle_timeout: 60s
        name: all
        transport_socket_connect_timeout: 10s
    per_connection_buffer_limit_bytes: 32768
    listener_filters:
      - name: envoy.filters.listener.proxy_protocol
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.listener.proxy_protocol.v3.ProxyProtocol
          allow_requests_without_proxy_protocol: true
    stat_prefix: tcp-9000
