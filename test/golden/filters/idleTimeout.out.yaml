each spec.0:
  HTTPFilter Accepted: True Accepted
  HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
  virtualHost shop/web|80+fast+host/shop.example.com.routes.0.route.idle_timeout: 600s
the last spec with except:
  HTTPFilter Accepted: True Accepted
  HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - match: (as in directResponse, 17867224)
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
          idle_timeout: 3600s
        name: shop/app/0/0 without filter
        request_body_buffer_limit: "262144"
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
          idle_timeout: 600s
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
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
                  predicate: (as in backendCredential, 14911271)
                  on_match: (as in apiKeyAuth, bbbce7a0)
                on_no_match: (as in apiKeyAuth, ac1de8ee)
          - (as in directResponse, e4ed50a7)
          - (as in bodyLimit, 03808be1)
          - (as in apiKeyAuth, f58f0584)
          - (as in bodyLimit, 61a2bcce)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
