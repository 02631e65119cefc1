each spec:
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
            - name: gatewright.auth_scheme
              typed_config:
                "@type": Lua
                default_source_code.inline_string: |
                  function envoy_on_request(handle)
                    local headers = handle:headers()
                    for _, expected in ipairs(handle:filterContext():get("schemes")) do
                      local value = headers:get(expected.header) or ""
                      local start, scheme = value:match("^((%S+)%s+)")
                      if scheme and start ~= expected.scheme .. " " and scheme:lower() == expected.scheme:lower() then
                        headers:replace(expected.header, expected.scheme .. " " .. value:sub(#start + 1))
                      end
                    end
                  end
                stat_prefix: auth_scheme
                clear_route_cache: false
                filter_context.schemes.0:
                  header: authorization
                  scheme: Basic
                shared_vm_id: gatewright
            - name: envoy.filters.http.basic_auth
              typed_config:
                "@type": BasicAuth
                users.inline_string: redacted:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA=
                realm: Restricted 4ff207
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
                  - remove: x-user
                  - remove: x_user
                  - remove: x.user
            - (as in basicAuth, b76e137e)
            - name: envoy.filters.http.basic_auth
              typed_config:
                "@type": BasicAuth
                users.inline_string: redacted:{SHA}AAAAAAAAAAAAAAAAAAAAAAAAAAA=
                forward_username_header: x-user
                realm: Staff
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
the last spec with except:
  Gateway gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets it
  HTTPFilter Accepted: True Accepted
  virtualHost shop/web|80+fast+host/*:
    "@type": VirtualHost
    domains.0: "*"
    routes: (as in apiKeyAuth, 9410f104)
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first:
        "@type": FilterChainConfigPerRoute
        filter_chain.filters:
          - (as in apiKeyAuth, 84904bb6)
          - (as in apiKeyAuth, c7e5af7e)
          - (as in basicAuth, 7e2a6dbf)
          - (as in basicAuth, b76e137e)
          - (as in basicAuth, d13d34c0)
          - (as in apiKeyAuth, 1961be33)
          - name: envoy.filters.http.header_mutation
            typed_config:
              "@type": HeaderMutation
              mutations.request_mutations:
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]user
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]original[-_.]url
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]rewrite[-_.]url
                - (as in apiKeyAuth, 80feb9cc)
                - (as in apiKeyAuth, 85cc9d90)
                - (as in apiKeyAuth, 965d5eb9)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes: (as in apiKeyAuth, 5df47d7f)
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in basicAuth, 3136bf88)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
