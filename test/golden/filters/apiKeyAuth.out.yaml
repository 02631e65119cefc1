each spec:
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - match:
          prefix: /
          headers:
            - name: :path
              string_match.contains: .;
            - name: :path
              string_match.safe_regex.regex: "[^?]*/\\.\\.?;.*"
        direct_response.status: 400
        name: ambiguous-path
      - match:
          prefix: /
          headers.0:
            name: :method
            string_match.safe_regex.regex: .*[a-z].*
        direct_response.status: 400
        name: ambiguous-method
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters:
            - name: envoy.filters.http.api_key_auth
              typed_config:
                "@type": ApiKeyAuth
                key_sources.0:
                  header: x-api-key
                forwarding.header: x-gatewright-client
                credentials:
                  - key: "[redacted 1]"
                    client: ann
                  - key: "[redacted 2]"
                    client: bob
            - name: gatewright.route.client
              typed_config:
                "@type": Config
                request_rules.0:
                  header: x-gatewright-client
                  on_header_present:
                    metadata_namespace: gatewright.route.client
                    key: client
                  remove: true
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters:
            - name: envoy.filters.http.header_mutation
              typed_config:
                "@type": HeaderMutation
                mutations.request_mutations:
                  - remove: x-client
                  - remove: x_client
                  - remove: x.client
            - name: envoy.filters.http.api_key_auth
              typed_config:
                "@type": ApiKeyAuth
                key_sources.0:
                  header: x-key
                forwarding:
                  header: x-client
                  hide_credentials: true
                credentials:
                  - key: "[redacted 1]"
                    client: ann
                  - key: "[redacted 2]"
                    client: bob
            - name: gatewright.route.client
              typed_config:
                "@type": Config
                request_rules.0:
                  header: x-client
                  on_header_present:
                    metadata_namespace: gatewright.route.client
                    key: client
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
the last spec with except:
  Gateway gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets it
  HTTPFilter Accepted: True Accepted
  virtualHost shop/web|80+fast+host/*:
    "@type": VirtualHost
    domains.0: "*"
    routes:
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        direct_response.status: 404
        name: none
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first:
        "@type": FilterChainConfigPerRoute
        filter_chain.filters:
          - name: gatewright.except/db06442ac97a
            typed_config:
              "@type": RBAC
              shadow_rules_stat_prefix: except_
              shadow_matcher:
                matcher_list.matchers.0:
                  predicate.or_matcher.predicate:
                    - single_predicate:
                        input:
                          name: state
                          typed_config:
                            "@type": FilterStateInput
                            key: gatewright.except/db06442ac97a
                        value_match.exact: "true"
                    - and_matcher.predicate:
                        - single_predicate:
                            input:
                              name: header
                              typed_config:
                                "@type": HttpRequestHeaderMatchInput
                                header_name: :method
                            value_match.safe_regex:
                              google_re2: {}
                              regex: GET
                        - not_matcher.single_predicate:
                            input:
                              name: header
                              typed_config:
                                "@type": HttpRequestHeaderMatchInput
                                header_name: x-http-method-override
                            value_match.safe_regex:
                              google_re2: {}
                              regex: (?i)[^G].*|G(?:|[^E].*|E(?:|[^T].*|T(?:.+)))
                        - not_matcher.single_predicate:
                            input:
                              name: header
                              typed_config:
                                "@type": HttpRequestHeaderMatchInput
                                header_name: x-http-method
                            value_match.safe_regex:
                              google_re2: {}
                              regex: (?i)[^G].*|G(?:|[^E].*|E(?:|[^T].*|T(?:.+)))
                        - not_matcher.single_predicate:
                            input:
                              name: header
                              typed_config:
                                "@type": HttpRequestHeaderMatchInput
                                header_name: x-method-override
                            value_match.safe_regex:
                              google_re2: {}
                              regex: (?i)[^G].*|G(?:|[^E].*|E(?:|[^T].*|T(?:.+)))
                        - single_predicate:
                            input:
                              name: header
                              typed_config:
                                "@type": HttpRequestHeaderMatchInput
                                header_name: :path
                            value_match.safe_regex:
                              google_re2: {}
                              regex: /public(?:/.*)?(?:\?.*)?
                        - not_matcher.single_predicate:
                            input: (as in apiKeyAuth, 61fd344f)
                            value_match.safe_regex:
                              google_re2: {}
                              regex: (?i)[^?]*(?:(?:[/\\]|%(?:25)*(?:2f|5c))(?:[ \t]|%(?:25)*20|%(?:25)*[01][0-9a-f])*(?:\.|%(?:25)*2e)(?:(?:\.|%(?:25)*2e)|(?:[
                                \t]|%(?:25)*20|%(?:25)*[01][0-9a-f]))*(?:(?:[/\\]|%(?:25)*(?:2f|5c))|[;?#]|%(?:25)*(?:3b|3f|23)|%(?:25)*[01][0-9a-f]|$)|%(?:25)*(?:c[01]|[ef]0%(?:25)*8|u[0-9a-f]{4}|[0-9a-f]?%(?:25)*(?:3[0-9]|[46][1-6]))).*
                  on_match.action:
                    name: "true"
                    typed_config:
                      "@type": Action
                      name: "true"
                on_no_match.action:
                  name: "false"
                  typed_config:
                    "@type": Action
                    name: "false"
          - name: gatewright.except/switch
            typed_config:
              "@type": Config
              on_request_headers:
                - object_key: gatewright.except/db06442ac97a
                  format_string.text_format_source.inline_string: "%DYNAMIC_METADATA(envoy.filters.http.rbac:except_shadow_effective_policy_id)%"
                  factory_key: envoy.string
                - object_key: gatewright.skipping
                  format_string.text_format_source.inline_string: "%FILTER_STATE(gatewright.except/db06442ac97a:PLAIN)%"
                  factory_key: envoy.string
          - (as in apiKeyAuth, f339c543)
          - (as in apiKeyAuth, 99415e88)
          - (as in apiKeyAuth, f962be53)
          - name: gatewright.except/switch
            typed_config:
              "@type": Config
              on_request_headers.0:
                object_key: gatewright.skipping
                format_string.text_format_source.inline_string: not %FILTER_STATE(gatewright.except/db06442ac97a:PLAIN)%
                factory_key: envoy.string
          - name: envoy.filters.http.header_mutation
            typed_config:
              "@type": HeaderMutation
              mutations.request_mutations:
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]client
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]original[-_.]url
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]rewrite[-_.]url
                - remove_on_match.key_matcher.safe_regex.regex: x(?:[-]http(?:[-]method(?:[_]override|[.]override)|[_]method[-_.]override|[.]method[-_.]override)|[_]http[-_.]method[-_.]override|[.]http[-_.]method[-_.]override)
                - remove_on_match.key_matcher.safe_regex.regex: x(?:[-]http(?:[_]method|[.]method)|[_]http[-_.]method|[.]http[-_.]method)
                - remove_on_match.key_matcher.safe_regex.regex: x(?:[-]method(?:[_]override|[.]override)|[_]method[-_.]override|[.]method[-_.]override)
          - name: gatewright.except/switch
            typed_config:
              "@type": Config
              on_request_headers.0:
                object_key: gatewright.skipping
                format_string.text_format_source.inline_string: "false"
                factory_key: envoy.string
      gatewright.except/switch:
        "@type": ExtensionWithMatcherPerRoute
        xds_matcher: {}
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
      - match.prefix: /
        direct_response.status: 404
        name: none
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in apiKeyAuth, 13eaf0f5)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
