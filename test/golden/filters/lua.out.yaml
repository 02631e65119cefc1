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
          filter_chain.filters.0:
            name: envoy.filters.http.lua
            typed_config:
              "@type": Lua
              default_source_code.inline_string: (long text, 42c45e2e)
              stat_prefix: httpfilter_shop.filter.filter_chain.lua
              clear_route_cache: false
              shared_vm_id: httpfilter_shop.filter
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
  - HTTPFilter Accepted: (as in externalProcessor, a8f3babd)
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    cluster shop/app|80|buffer-1048576-shop: (as in externalProcessor, e278ad70)
    cluster shop/server|80: (as in errorPages, e6f3f857)
    endpoint shop/app|80|buffer-1048576-shop: (as in externalProcessor, fc631bba)
    endpoint shop/server|80: (as in errorPages, 12bc4004)
    virtualHost shop/web|80+fast+host/shop.example.com.routes:
      - (as in apiKeyAuth, 2beb04fc)
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        route: (as in externalProcessor, a54fb9ae)
        typed_per_filter_config.gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters.0:
            name: envoy.filters.http.lua
            typed_config:
              "@type": Lua
              default_source_code.inline_string: (long text, e5d7e535)
              stat_prefix: httpfilter_shop.filter.filter_chain.lua
              clear_route_cache: false
              shared_vm_id: httpfilter_shop.filter
        name: shop/app/0/0
        request_body_buffer_limit: "1048576"
    cluster shop/app|80: (removed)
    endpoint shop/app|80: (removed)
the last spec with except:
  HTTPFilter Accepted: (as in externalProcessor, a8f3babd)
  HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
  cluster shop/app|80|buffer-1048576-shop: (as in externalProcessor, e278ad70)
  cluster shop/server|80: (as in errorPages, e6f3f857)
  endpoint shop/app|80|buffer-1048576-shop: (as in externalProcessor, fc631bba)
  endpoint shop/server|80: (as in errorPages, 12bc4004)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - (as in apiKeyAuth, 2beb04fc)
      - (as in apiKeyAuth, de342080)
      - match.prefix: /
        route: (as in externalProcessor, a54fb9ae)
        typed_per_filter_config:
          gatewright.route:
            "@type": FilterConfig
            config: {}
          gatewright.slot.0:
            "@type": CompositePerRoute
            matcher:
              matcher_list: (as in externalProcessor, ae6585f2)
              on_no_match.matcher.on_no_match.action:
                name: filters
                typed_config:
                  "@type": ExecuteFilterAction
                  filter_chain.typed_config: (as in lua, b223f617)
        name: shop/app/0/0
        request_body_buffer_limit: "1048576"
    typed_per_filter_config: (as in backendCredential, a8ecc31d)
  cluster shop/app|80: (removed)
  endpoint shop/app|80: (removed)
