each spec:
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    cluster shop/server|80: (as in errorPages, e6f3f857)
    endpoint shop/server|80: (as in errorPages, 12bc4004)
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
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
          - x-original-uri
          - x-original_uri
          - x-original.uri
          - x_original-uri
          - x_original_uri
          - x_original.uri
          - x.original-uri
          - x.original_uri
          - x.original.uri
          - x-original-method
          - x-original_method
          - x-original.method
          - x_original-method
          - x_original_method
          - x_original.method
          - x.original-method
          - x.original_method
          - x.original.method
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters.0:
            name: gatewright.forward_auth
            typed_config:
              "@type": Lua
              default_source_code.inline_string: (long text, 2e664093)
              stat_prefix: forward_auth
              clear_route_cache: false
              filter_context:
                path: /
                headers: {}
                timeoutMs: 5000
                method: GET
                responseHeaders: []
                cluster: shop/server|80
              shared_vm_id: gatewright
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
  - HTTPFilter Accepted: True Accepted
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    cluster shop/server|80: (as in errorPages, e6f3f857)
    endpoint shop/server|80: (as in errorPages, 12bc4004)
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        request_headers_to_remove: (as in forwardAuth, 97481965)
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters.0:
            name: gatewright.forward_auth
            typed_config:
              "@type": Lua
              default_source_code: (as in forwardAuth, 16339662)
              stat_prefix: forward_auth
              clear_route_cache: false
              filter_context:
                path: /verify
                host: auth.example.com
                headers.x-shop: a
                timeoutMs: 2000
                method: GET
                responseHeaders.0: x-user
                signInUrl: https://auth.example.com/start
                cluster: shop/server|80
              shared_vm_id: gatewright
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
          - (as in forwardAuth, 0760d663)
          - (as in apiKeyAuth, 1961be33)
          - (as in basicAuth, af2c52ec)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        request_headers_to_remove: (as in forwardAuth, 97481965)
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
      - match.prefix: /
        direct_response.status: 404
        name: none
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in forwardAuth, dc850fd6)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
