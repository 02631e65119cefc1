each spec:
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters:
            - name: gatewright.etags
              typed_config:
                "@type": Lua
                default_source_code.inline_string: (long text, 869c6744)
                stat_prefix: etags
                clear_route_cache: false
                filter_context: {}
                shared_vm_id: gatewright
            - name: envoy.filters.http.compressor
              typed_config:
                "@type": Compressor
                compressor_library:
                  name: gzip
                  typed_config.@type: Gzip
                response_direction_config:
                  common_config.min_content_length: 256
                  uncompressible_response_codes:
                    - 206
                    - 204
                  weaken_etag_on_compress: true
            - name: envoy.filters.http.header_mutation
              typed_config:
                "@type": HeaderMutation
                mutations.response_mutations.0:
                  append.header:
                    key: x-gatewright-etag
                    value: "%RESP(etag)%"
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters:
            - (as in compression, 100f9f08)
            - name: gatewright.unknown_length
              typed_config:
                "@type": Lua
                default_source_code.inline_string: |
                  function envoy_on_response(handle)
                    local headers = handle:headers()
                    if headers:get("content-length") == "000" then headers:remove("content-length") end
                  end
                stat_prefix: unknown_length
                clear_route_cache: false
                filter_context: {}
                shared_vm_id: gatewright
            - name: envoy.filters.http.compressor
              typed_config:
                "@type": Compressor
                compressor_library:
                  name: zstd
                  typed_config.@type: Zstd
                response_direction_config: (as in compression, 48c76bfb)
            - name: envoy.filters.http.header_mutation
              typed_config:
                "@type": HeaderMutation
                mutations.response_mutations.0:
                  append:
                    header:
                      key: content-length
                      value: "000"
                    append_action: ADD_IF_ABSENT
            - (as in compression, e9133927)
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters:
            - (as in compression, 100f9f08)
            - name: envoy.filters.http.compressor
              typed_config:
                "@type": Compressor
                compressor_library:
                  name: brotli
                  typed_config.@type: Brotli
                response_direction_config:
                  common_config:
                    min_content_length: 100
                    content_type.0: text/html
                  uncompressible_response_codes:
                    - 206
                    - 204
                  weaken_etag_on_compress: true
                choose_first: true
            - (as in compression, e9133927)
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
the last spec with except:
  Gateway gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets it
  HTTPFilter Accepted: True Accepted
  virtualHost shop/web|80+fast+host/*:
    "@type": VirtualHost
    domains.0: "*"
    routes.0:
      match.prefix: /
      direct_response.status: 404
      name: none
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first:
        "@type": FilterChainConfigPerRoute
        filter_chain.filters:
          - (as in cache, 758a311a)
          - (as in apiKeyAuth, c7e5af7e)
          - (as in compression, 100f9f08)
          - (as in compression, fcfbdfa9)
          - (as in compression, e9133927)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - (as in apiKeyAuth, b6d93348)
      - match.prefix: /
        direct_response.status: 404
        name: none
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in compression, 5061a7fd)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
