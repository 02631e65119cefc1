each spec:
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
    cluster shop/server|80:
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
        retry_policy: (as in backendCredential, 6cbee245)
    endpoint shop/server|80:
      "@type": ClusterLoadAssignment
      cluster_name: shop/server|80
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - match: (as in apiKeyAuth, 86a128ae)
        direct_response:
          status: 400
          body.inline_string: |+
            
        name: ambiguous-path
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters:
            - name: gatewright.error_page_body
              typed_config:
                "@type": Lua
                default_source_code.inline_string: |
                  local namespace = "gatewright.error_pages"

                  function envoy_on_response(handle)
                    local metadata = handle:streamInfo():dynamicMetadata()
                    local page = (metadata:get(namespace) or {}).page
                    if not page then return end
                    metadata:set(namespace, "page", false)
                    page = page:gsub("%%(%x%x)", {["00"] = string.char(0), ["25"] = "%"})
                    for chunk in handle:bodyChunks() do
                      chunk:setBytes(page)
                      page = ""
                    end
                    if page ~= "" then handle:body(true):setBytes(page) end
                  end
                stat_prefix: error_page_body
                clear_route_cache: false
                filter_context: {}
                shared_vm_id: gatewright
            - name: gatewright.error_pages
              typed_config:
                "@type": Lua
                default_source_code.inline_string: (long text, 57f8d465)
                stat_prefix: error_pages
                clear_route_cache: false
                filter_context:
                  path: /
                  headers: {}
                  timeoutMs: 5000
                  statuses.404: true
                  cluster: shop/server|80
                  maxBytes: 262144
                shared_vm_id: gatewright
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
    cluster shop/server|80: (as in errorPages, e6f3f857)
    endpoint shop/server|80: (as in errorPages, 12bc4004)
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in errorPages, b678aaad)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters:
            - (as in errorPages, 50cbbeb8)
            - name: gatewright.error_pages
              typed_config:
                "@type": Lua
                default_source_code: (as in errorPages, 2870ee54)
                stat_prefix: error_pages
                clear_route_cache: false
                filter_context:
                  path: /sorry
                  host: errors.example.com
                  headers.x-shop: a
                  timeoutMs: 2000
                  statuses:
                    "502": true
                    "503": true
                  cluster: shop/server|80
                  maxBytes: 262144
                shared_vm_id: gatewright
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
    cluster shop/server|80: (as in errorPages, e6f3f857)
    endpoint shop/server|80: (as in errorPages, 12bc4004)
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in errorPages, b678aaad)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters:
            - (as in errorPages, 50cbbeb8)
            - name: gatewright.error_pages
              typed_config:
                "@type": Lua
                default_source_code.inline_string: (long text, 0752cba5)
                stat_prefix: error_pages
                clear_route_cache: false
                filter_context:
                  path: /
                  headers: {}
                  timeoutMs: 5000
                  statuses.404: true
                  statusCode: 200
                  cluster: shop/server|80
                  maxBytes: 262144
                shared_vm_id: gatewright
            - name: envoy.filters.http.header_mutation
              typed_config:
                "@type": HeaderMutation
                mutations.response_mutations.0:
                  append:
                    header:
                      key: x-gatewright-details
                      value: "%RESPONSE_CODE% by %RESPONSE_CODE_DETAILS%"
                    append_action: OVERWRITE_IF_EXISTS_OR_ADD
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
the last spec with except:
  Gateway gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets it
  HTTPFilter Accepted: True Accepted
  cluster shop/server|80: (as in errorPages, e6f3f857)
  endpoint shop/server|80: (as in errorPages, 12bc4004)
  virtualHost shop/web|80+fast+host/*:
    "@type": VirtualHost
    domains.0: "*"
    routes.0:
      match.prefix: /
      direct_response:
        status: 404
        body.inline_string: |+
          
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
          - (as in errorPages, 50cbbeb8)
          - (as in errorPages, 3b032e02)
          - (as in errorPages, ff8d582b)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - (as in apiKeyAuth, b6d93348)
      - (as in errorPages, 1582374e)
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in errorPages, 720dfcdc)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
