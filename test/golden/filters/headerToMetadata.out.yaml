each spec.0:
  HTTPFilter Accepted: True Accepted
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
        filter_chain.filters.0:
          name: envoy.filters.http.header_to_metadata
          typed_config:
            "@type": Config
            request_rules:
              - header: x-team
                on_header_present:
                  metadata_namespace: envoy.lb
                  key: team
              - header: x-plan
                on_header_present:
                  metadata_namespace: billing
                  key: plan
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
          - (as in headerToMetadata, 4580c4db)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes: (as in compression, 9a6e7305)
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in headerToMetadata, c13eb126)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
