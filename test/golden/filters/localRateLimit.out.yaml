each spec:
  - HTTPFilter Accepted: True Accepted
    HTTPRoute HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    extension gatewright.route.limited.typed_config.default_filter_chain.filters:
      - name: gatewright.backstop.anonymous.enforce
        typed_config:
          "@type": LocalRateLimit
          stat_prefix: backstop
          filter_enabled.default_value.numerator: 100
          descriptors:
            - entries:
                - key: pool
                  value: none/0.1
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 0.100s
            - (47 more, 9193afed)
          request_headers_to_add_when_not_enforced.0:
            header:
              key: x-gatewright-enforce
              value: "true"
            append_action: OVERWRITE_IF_EXISTS_OR_ADD
          always_consume_default_token_bucket: false
          rate_limits:
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.0.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.0.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.0.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.1.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.1.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.1.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.2.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.2.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.2.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.3.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.3.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.3.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.4.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.4.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.4.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.5.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.5.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.5.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.6.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.6.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.6.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.7.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.7.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.7.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.8.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.8.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.8.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.9.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.9.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.9.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.10.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.10.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.10.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.11.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.11.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.11.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.12.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.12.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.12.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.13.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.13.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.13.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.14.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.14.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.14.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.15.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.15.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.15.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.16.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.16.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.16.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.17.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.17.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.17.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.18.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.18.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.18.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.19.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.19.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.19.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.20.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.20.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.20.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.21.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.21.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.21.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.22.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.22.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.22.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.23.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.enforce.23.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.enforce.23.cost:PLAIN)%"
          max_dynamic_descriptors: 100000
      - name: gatewright.backstop.anonymous.audit
        typed_config:
          "@type": LocalRateLimit
          stat_prefix: backstop
          filter_enabled.default_value.numerator: 100
          descriptors:
            - entries:
                - key: pool
                  value: "0.1"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 0.100s
            - entries:
                - key: pool
                  value: "1"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 1s
            - entries:
                - key: pool
                  value: "2"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 2s
            - entries:
                - key: pool
                  value: "5"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 5s
            - entries:
                - key: pool
                  value: "10"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 10s
            - entries:
                - key: pool
                  value: "30"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 30s
            - entries:
                - key: pool
                  value: "60"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 60s
            - entries:
                - key: pool
                  value: "120"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 120s
            - entries:
                - key: pool
                  value: "300"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 300s
            - entries:
                - key: pool
                  value: "600"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 600s
            - entries:
                - key: pool
                  value: "900"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 900s
            - entries:
                - key: pool
                  value: "1800"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 1800s
            - entries:
                - key: pool
                  value: "3600"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 3600s
            - entries:
                - key: pool
                  value: "21600"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 21600s
            - entries:
                - key: pool
                  value: "86400"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 86400s
            - entries:
                - key: pool
                  value: "604800"
                - key: bucket
              token_bucket:
                max_tokens: 1000000000
                tokens_per_fill: 1000000000
                fill_interval: 604800s
          request_headers_to_add_when_not_enforced.0:
            header:
              key: x-gatewright-audit
              value: "true"
            append_action: OVERWRITE_IF_EXISTS_OR_ADD
          always_consume_default_token_bucket: false
          rate_limits:
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.audit.0.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.audit.0.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.audit.0.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.audit.1.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.audit.1.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.audit.1.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.audit.2.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.audit.2.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.audit.2.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.audit.3.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.anonymous.audit.3.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.anonymous.audit.3.cost:PLAIN)%"
          max_dynamic_descriptors: 100000
      - name: gatewright.route.middle
        typed_config:
          "@type": ExtensionWithMatcher
          extension_config:
            name: gatewright.route.middle
            typed_config:
              "@type": FilterChainConfig
              default_filter_chain.filters.0:
                name: gatewright.route.middle/0
                typed_config:
                  "@type": ExtensionWithMatcher
                  extension_config:
                    name: gatewright.route.middle/0
                    typed_config:
                      "@type": FilterChainConfig
                      default_filter_chain.filters:
                        - name: gatewright.slot.40
                          typed_config.@type: Composite
                        - name: gatewright.slot.41
                          typed_config.@type: Composite
                        - name: gatewright.route.middle/1
                          typed_config:
                            "@type": ExtensionWithMatcher
                            extension_config:
                              name: gatewright.route.middle/1
                              typed_config:
                                "@type": FilterChainConfig
                                default_filter_chain.filters:
                                  - name: gatewright.slot.42
                                    typed_config.@type: Composite
                                  - name: gatewright.slot.43
                                    typed_config.@type: Composite
                                  - name: gatewright.slot.44
                                    typed_config.@type: Composite
                                  - name: gatewright.slot.45
                                    typed_config.@type: Composite
                                  - name: gatewright.route.middle/2
                                    typed_config:
                                      "@type": ExtensionWithMatcher
                                      extension_config:
                                        name: gatewright.route.middle/2
                                        typed_config:
                                          "@type": FilterChainConfig
                                          default_filter_chain.filters:
                                            - name: gatewright.slot.46
                                              typed_config.@type: Composite
                                            - name: gatewright.slot.47
                                              typed_config.@type: Composite
                                            - name: gatewright.slot.48
                                              typed_config.@type: Composite
                                            - name: gatewright.slot.49
                                              typed_config.@type: Composite
                                            - name: gatewright.slot.50
                                              typed_config.@type: Composite
                                            - name: gatewright.slot.51
                                              typed_config.@type: Composite
                                            - name: gatewright.slot.52
                                              typed_config.@type: Composite
                                            - name: gatewright.slot.53
                                              typed_config.@type: Composite
                                            - name: gatewright.route.middle/3
                                              typed_config:
                                                "@type": ExtensionWithMatcher
                                                extension_config:
                                                  name: gatewright.route.middle/3
                                                  typed_config:
                                                    "@type": FilterChainConfig
                                                    default_filter_chain.filters:
                                                      - name: gatewright.slot.54
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.55
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.56
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.57
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.58
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.59
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.60
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.61
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.62
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.63
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.64
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.65
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.66
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.67
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.68
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.69
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.70
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.71
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.72
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.73
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.74
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.75
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.76
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.77
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.78
                                                        typed_config.@type: Composite
                                                      - name: gatewright.slot.79
                                                        typed_config.@type: Composite
                                                xds_matcher: {}
                                      xds_matcher: {}
                            xds_matcher: {}
                  xds_matcher: {}
          xds_matcher: {}
      - name: gatewright.backstop.authenticated.enforce
        typed_config:
          "@type": LocalRateLimit
          stat_prefix: backstop
          filter_enabled.default_value.numerator: 100
          descriptors: (as in localRateLimit, 9193afed)
          request_headers_to_add_when_not_enforced: (as in localRateLimit, d62177f3)
          always_consume_default_token_bucket: false
          rate_limits:
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.0.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.0.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.0.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.1.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.1.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.1.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.2.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.2.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.2.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.3.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.3.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.3.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.4.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.4.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.4.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.5.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.5.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.5.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.6.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.6.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.6.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.7.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.7.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.7.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.8.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.8.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.8.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.9.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.9.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.9.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.10.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.10.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.10.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.11.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.11.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.11.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.12.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.12.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.12.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.13.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.13.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.13.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.14.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.14.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.14.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.15.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.15.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.15.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.16.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.16.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.16.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.17.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.17.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.17.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.18.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.18.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.18.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.19.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.19.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.19.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.20.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.20.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.20.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.21.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.21.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.21.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.22.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.22.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.22.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.23.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.enforce.23.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.enforce.23.cost:PLAIN)%"
          max_dynamic_descriptors: 100000
      - name: gatewright.backstop.authenticated.audit
        typed_config:
          "@type": LocalRateLimit
          stat_prefix: backstop
          filter_enabled.default_value.numerator: 100
          descriptors: (as in localRateLimit, b5a3d96b)
          request_headers_to_add_when_not_enforced: (as in localRateLimit, 1cc5a959)
          always_consume_default_token_bucket: false
          rate_limits:
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.audit.0.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.audit.0.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.audit.0.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.audit.1.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.audit.1.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.audit.1.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.audit.2.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.audit.2.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.audit.2.cost:PLAIN)%"
            - actions:
                - extension:
                    name: pool
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.audit.3.pool
                - extension:
                    name: bucket
                    typed_config:
                      "@type": FilterStateInput
                      key: gatewright.route.limited.authenticated.audit.3.bucket
              hits_addend.format: "%FILTER_STATE(gatewright.route.limited.authenticated.audit.3.cost:PLAIN)%"
          max_dynamic_descriptors: 100000
      - name: gatewright.route.limited/0
        typed_config:
          "@type": ExtensionWithMatcher
          extension_config:
            name: gatewright.route.limited/0
            typed_config:
              "@type": FilterChainConfig
              default_filter_chain.filters:
                - name: gatewright.slot.80
                  typed_config.@type: Composite
                - name: gatewright.slot.81
                  typed_config.@type: Composite
                - name: gatewright.route.limited/1
                  typed_config:
                    "@type": ExtensionWithMatcher
                    extension_config:
                      name: gatewright.route.limited/1
                      typed_config:
                        "@type": FilterChainConfig
                        default_filter_chain.filters:
                          - name: gatewright.slot.82
                            typed_config.@type: Composite
                          - name: gatewright.slot.83
                            typed_config.@type: Composite
                          - name: gatewright.slot.84
                            typed_config.@type: Composite
                          - name: gatewright.slot.85
                            typed_config.@type: Composite
                          - name: gatewright.route.limited/2
                            typed_config:
                              "@type": ExtensionWithMatcher
                              extension_config:
                                name: gatewright.route.limited/2
                                typed_config:
                                  "@type": FilterChainConfig
                                  default_filter_chain.filters:
                                    - name: gatewright.slot.86
                                      typed_config.@type: Composite
                                    - name: gatewright.slot.87
                                      typed_config.@type: Composite
                                    - name: gatewright.slot.88
                                      typed_config.@type: Composite
                                    - name: gatewright.slot.89
                                      typed_config.@type: Composite
                                    - name: gatewright.slot.90
                                      typed_config.@type: Composite
                                    - name: gatewright.slot.91
                                      typed_config.@type: Composite
                                    - name: gatewright.slot.92
                                      typed_config.@type: Composite
                                    - name: gatewright.slot.93
                                      typed_config.@type: Composite
                                    - name: gatewright.route.limited/3
                                      typed_config:
                                        "@type": ExtensionWithMatcher
                                        extension_config:
                                          name: gatewright.route.limited/3
                                          typed_config:
                                            "@type": FilterChainConfig
                                            default_filter_chain.filters:
                                              - name: gatewright.slot.94
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.95
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.96
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.97
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.98
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.99
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.100
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.101
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.102
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.103
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.104
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.105
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.106
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.107
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.108
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.109
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.110
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.111
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.112
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.113
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.114
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.115
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.116
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.117
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.118
                                                typed_config.@type: Composite
                                              - name: gatewright.slot.119
                                                typed_config.@type: Composite
                                        xds_matcher: {}
                              xds_matcher: {}
                    xds_matcher: {}
          xds_matcher: {}
    route shop/web|80+host.typed_per_filter_config.gatewright.limit/shop/filter for HTTPRoute shop/app:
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
    virtualHost shop/web|80+host/shop.example.com.routes:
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
    HTTPRoute HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    extension gatewright.route.limited: (as in localRateLimit, 201109d2)
    route shop/web|80+host.typed_per_filter_config.gatewright.limit/shop/filter for HTTPRoute shop/app:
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
      request_headers_to_add_when_not_enforced: (as in localRateLimit, 1cc5a959)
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
      max_dynamic_descriptors: 10000
      enable_retry_after_header: true
    virtualHost shop/web|80+host/shop.example.com.routes:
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
                  default_source_code: (as in globalRateLimit, d6b60f2b)
                  stat_prefix: limit_key
                  clear_route_cache: false
                  filter_context:
                    namespace: gatewright.route.digests
                    key: header=x-team
                    headers.0: x-team
                    metadata: []
                  shared_vm_id: gatewright
              - name: gatewright.limit/shop/filter for HTTPRoute shop/app
                typed_config: (as in localRateLimit, ba58282e)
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
    HTTPRoute HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    extension gatewright.route.limited: (as in localRateLimit, 201109d2)
    route shop/web|80+host.typed_per_filter_config.gatewright.limit/shop/filter for HTTPRoute shop/app:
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
    virtualHost shop/web|80+host/shop.example.com.routes:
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
                  default_source_code: (as in globalRateLimit, d6b60f2b)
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
                  stat_prefix: backstop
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
  extension gatewright.listener.typed_config.default_filter_chain.filters:
    - name: gatewright.listener.first
      typed_config:
        "@type": ExtensionWithMatcher
        extension_config:
          name: gatewright.listener.first
          typed_config.@type: FilterChainConfig
        xds_matcher.matcher_tree:
          input:
            name: state
            typed_config:
              "@type": FilterStateInput
              key: gatewright.skipping
          exact_match_map.map:
            "true": (as in backendCredential, 13da952b)
            not false: (as in backendCredential, 13da952b)
    - name: gatewright.backstop.anonymous.enforce
      typed_config:
        "@type": LocalRateLimit
        stat_prefix: backstop
        filter_enabled.default_value.numerator: 100
        descriptors: (as in localRateLimit, 9193afed)
        request_headers_to_add_when_not_enforced: (as in localRateLimit, d62177f3)
        always_consume_default_token_bucket: false
        rate_limits:
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.0.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.0.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.0.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.1.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.1.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.1.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.2.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.2.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.2.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.3.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.3.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.3.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.4.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.4.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.4.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.5.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.5.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.5.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.6.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.6.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.6.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.7.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.7.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.7.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.8.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.8.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.8.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.9.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.9.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.9.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.10.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.10.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.10.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.11.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.11.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.11.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.12.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.12.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.12.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.13.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.13.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.13.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.14.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.14.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.14.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.15.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.15.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.15.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.16.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.16.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.16.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.17.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.17.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.17.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.18.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.18.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.18.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.19.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.19.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.19.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.20.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.20.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.20.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.21.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.21.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.21.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.22.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.22.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.22.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.23.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.enforce.23.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.enforce.23.cost:PLAIN)%"
        max_dynamic_descriptors: 100000
    - name: gatewright.backstop.anonymous.audit
      typed_config:
        "@type": LocalRateLimit
        stat_prefix: backstop
        filter_enabled.default_value.numerator: 100
        descriptors: (as in localRateLimit, b5a3d96b)
        request_headers_to_add_when_not_enforced: (as in localRateLimit, 1cc5a959)
        always_consume_default_token_bucket: false
        rate_limits:
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.audit.0.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.audit.0.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.audit.0.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.audit.1.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.audit.1.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.audit.1.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.audit.2.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.audit.2.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.audit.2.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.audit.3.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.anonymous.audit.3.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.anonymous.audit.3.cost:PLAIN)%"
        max_dynamic_descriptors: 100000
    - name: gatewright.listener.middle
      typed_config:
        "@type": ExtensionWithMatcher
        extension_config:
          name: gatewright.listener.middle
          typed_config.@type: FilterChainConfig
        xds_matcher: (as in localRateLimit, 9a3c361c)
    - name: gatewright.backstop.authenticated.enforce
      typed_config:
        "@type": LocalRateLimit
        stat_prefix: backstop
        filter_enabled.default_value.numerator: 100
        descriptors: (as in localRateLimit, 9193afed)
        request_headers_to_add_when_not_enforced: (as in localRateLimit, d62177f3)
        always_consume_default_token_bucket: false
        rate_limits:
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.0.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.0.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.0.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.1.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.1.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.1.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.2.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.2.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.2.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.3.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.3.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.3.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.4.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.4.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.4.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.5.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.5.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.5.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.6.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.6.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.6.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.7.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.7.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.7.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.8.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.8.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.8.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.9.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.9.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.9.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.10.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.10.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.10.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.11.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.11.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.11.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.12.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.12.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.12.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.13.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.13.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.13.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.14.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.14.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.14.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.15.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.15.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.15.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.16.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.16.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.16.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.17.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.17.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.17.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.18.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.18.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.18.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.19.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.19.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.19.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.20.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.20.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.20.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.21.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.21.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.21.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.22.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.22.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.22.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.23.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.enforce.23.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.enforce.23.cost:PLAIN)%"
        max_dynamic_descriptors: 100000
    - name: gatewright.backstop.authenticated.audit
      typed_config:
        "@type": LocalRateLimit
        stat_prefix: backstop
        filter_enabled.default_value.numerator: 100
        descriptors: (as in localRateLimit, b5a3d96b)
        request_headers_to_add_when_not_enforced: (as in localRateLimit, 1cc5a959)
        always_consume_default_token_bucket: false
        rate_limits:
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.audit.0.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.audit.0.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.audit.0.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.audit.1.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.audit.1.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.audit.1.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.audit.2.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.audit.2.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.audit.2.cost:PLAIN)%"
          - actions:
              - extension:
                  name: pool
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.audit.3.pool
              - extension:
                  name: bucket
                  typed_config:
                    "@type": FilterStateInput
                    key: gatewright.listener.authenticated.audit.3.bucket
            hits_addend.format: "%FILTER_STATE(gatewright.listener.authenticated.audit.3.cost:PLAIN)%"
        max_dynamic_descriptors: 100000
  route shop/web|80+host.typed_per_filter_config.gatewright.limit/shop/filter for Gateway shop/web: (as in localRateLimit, 8e9d850c)
  virtualHost shop/web|80+host/*:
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
          - (as in localRateLimit, 98834ff8)
      gatewright.listener.first:
        "@type": FilterChainConfigPerRoute
        filter_chain.filters:
          - (as in apiKeyAuth, 2bcb1fdd)
          - (as in apiKeyAuth, c7e5af7e)
          - (as in localRateLimit, 7a2a61ff)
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
          - (as in bodyLimit, 7d5d38e7)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+host/shop.example.com:
    routes: (as in apiKeyAuth, 5df47d7f)
    typed_per_filter_config:
      gatewright.listener: (as in localRateLimit, 46a25c2d)
      gatewright.listener.first: (as in localRateLimit, 39db865d)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
