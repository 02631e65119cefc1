each spec.0:
  HTTPFilter Accepted: True Accepted
  HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes.0.route.regex_rewrite:
      pattern.regex: ^.*?(?:^/old/(.*)$).*$
      substitution: /new/\1
    typed_per_filter_config: (removed)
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
        name: shop/app/0/0 without filter
        request_body_buffer_limit: "262144"
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
          regex_rewrite:
            pattern.regex: ^.*?(?:^/old/(.*)$).*$
            substitution: /new/\1
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
      - match.prefix: /
        direct_response.status: 404
        name: none
    typed_per_filter_config: (as in idleTimeout, e395d75c)
