each spec.0:
  HTTPFilter Accepted: True Accepted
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
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]country
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]asn
          - name: gatewright.geoip
            typed_config:
              "@type": Lua
              default_source_code.inline_string: |
                function envoy_on_request(handle)
                  if handle:filterContext():get("isRequired") then
                    handle:respond({ [":status"] = "500" }, "this proxy has no GeoIP database")
                  end
                end
              stat_prefix: geoip
              clear_route_cache: false
              filter_context:
                headers:
                  country: x-country
                  asn: x-asn
                isRequired: false
              shared_vm_id: gatewright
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
          - (as in geoIP, 7a3ebd49)
          - (as in geoIP, e69a855b)
          - (as in apiKeyAuth, 1961be33)
          - name: envoy.filters.http.header_mutation
            typed_config:
              "@type": HeaderMutation
              mutations.request_mutations:
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]country
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]asn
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
      gatewright.listener.first: (as in geoIP, 19784f81)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
