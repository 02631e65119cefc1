each spec:
  - HTTPFilter Accepted: True Accepted
    HTTPRoute Accepted: "True Accepted spec.rules[0].backendRefs: has no effect together with directResponse: no request is forwarded"
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
    virtualHost shop/web|80+fast+host/shop.example.com:
      routes.0:
        direct_response.status: 204
        route: (removed)
        request_body_buffer_limit: (removed)
      typed_per_filter_config: (removed)
    cluster shop/app|80: (removed)
    endpoint shop/app|80: (removed)
  - HTTPFilter Accepted: True Accepted
    HTTPRoute Accepted: (as in directResponse, 29a4f875)
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    virtualHost shop/web|80+fast+host/shop.example.com:
      routes.0:
        direct_response:
          status: 503
          body_format.text_format_source.inline_string: Back at noon
        response_headers_to_add:
          - header:
              key: retry-after
              value: "60"
            append_action: OVERWRITE_IF_EXISTS_OR_ADD
          - header:
              key: content-type
              value: text/html
            append_action: OVERWRITE_IF_EXISTS_OR_ADD
        route: (removed)
        request_body_buffer_limit: (removed)
      typed_per_filter_config: (removed)
    cluster shop/app|80: (removed)
    endpoint shop/app|80: (removed)
the last spec with except:
  HTTPFilter Accepted: True Accepted
  HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - match:
          prefix: /
          filter_state.0:
            key: gatewright.except/shop/filter
            string_match.exact: "true"
        route:
          cluster: shop/app|80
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
          - x-http-method_override
          - x-http-method.override
          - x-http_method-override
          - x-http_method_override
          - x-http_method.override
          - x-http.method-override
          - x-http.method_override
          - x-http.method.override
          - x_http-method-override
          - x_http-method_override
          - x_http-method.override
          - x_http_method-override
          - x_http_method_override
          - x_http_method.override
          - x_http.method-override
          - x_http.method_override
          - x_http.method.override
          - x.http-method-override
          - x.http-method_override
          - x.http-method.override
          - x.http_method-override
          - x.http_method_override
          - x.http_method.override
          - x.http.method-override
          - x.http.method_override
          - x.http.method.override
          - x-http_method
          - x-http.method
          - x_http-method
          - x_http_method
          - x_http.method
          - x.http-method
          - x.http_method
          - x.http.method
          - x-method_override
          - x-method.override
          - x_method-override
          - x_method_override
          - x_method.override
          - x.method-override
          - x.method_override
          - x.method.override
        name: shop/app/0/0 without filter
        request_body_buffer_limit: "262144"
      - match.prefix: /
        direct_response:
          status: 503
          body_format.text_format_source.inline_string: Back at noon
        response_headers_to_add: (as in directResponse, d928e9a1)
        name: shop/app/0/0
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
          - name: gatewright.except/shop/filter
            typed_config:
              "@type": RBAC
              shadow_rules_stat_prefix: except_
              shadow_matcher:
                matcher_list.matchers.0:
                  predicate.or_matcher.predicate:
                    - (as in backendCredential, 931796fa)
                    - (as in apiKeyAuth, f1cd5d35)
                  on_match: (as in apiKeyAuth, bbbce7a0)
                on_no_match: (as in apiKeyAuth, ac1de8ee)
          - name: gatewright.except/switch
            typed_config:
              "@type": Config
              on_request_headers:
                - object_key: gatewright.except/shop/filter
                  format_string: (as in apiKeyAuth, ef8f453a)
                  factory_key: envoy.string
                - object_key: gatewright.skipping
                  format_string.text_format_source.inline_string: "%FILTER_STATE(gatewright.except/shop/filter:PLAIN)%"
                  factory_key: envoy.string
          - (as in bodyLimit, 03808be1)
          - (as in apiKeyAuth, f58f0584)
          - (as in bodyLimit, 61a2bcce)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
