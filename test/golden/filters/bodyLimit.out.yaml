each spec.0:
  HTTPFilter Accepted: True Accepted
  HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - (as in apiKeyAuth, 2beb04fc)
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        typed_per_filter_config:
          gatewright.route:
            "@type": FilterConfig
            config: {}
          gatewright.slot.0:
            "@type": CompositePerRoute
            matcher:
              matcher_tree:
                input:
                  name: upgrade
                  typed_config:
                    "@type": HttpRequestHeaderMatchInput
                    header_name: upgrade
                prefix_match_map.map..action:
                  name: upgrade
                  typed_config:
                    "@type": ExecuteFilterAction
                    filter_chain.typed_config.0:
                      name: envoy.filters.http.set_filter_state
                      typed_config.@type: Config
              on_no_match.action:
                name: filters
                typed_config:
                  "@type": ExecuteFilterAction
                  filter_chain.typed_config.0:
                    name: envoy.filters.http.body_size_limit
                    typed_config:
                      "@type": BodySizeLimit
                      max_request_bytes: "1048576"
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
    typed_per_filter_config: (as in backendCredential, a8ecc31d)
the last spec with except:
  Gateway gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets it
  HTTPFilter Accepted: True Accepted
  virtualHost shop/web|80+fast+host/*:
    "@type": VirtualHost
    domains.0: "*"
    routes:
      - match:
          prefix: /
          headers.0:
            name: upgrade
            present_match: true
          dynamic_metadata.0:
            filter: gatewright.listener
            path.0:
              key: passed
            value.bool_match: true
            invert: true
        direct_response.status: 404
        typed_per_filter_config:
          gatewright.listener:
            "@type": FilterConfig
            config: {}
          gatewright.listener.first:
            "@type": FilterChainConfigPerRoute
            filter_chain.filters:
              - (as in apiKeyAuth, 84904bb6)
              - (as in apiKeyAuth, c7e5af7e)
              - name: envoy.filters.http.body_size_limit
                typed_config.@type: Config
              - (as in apiKeyAuth, 1961be33)
              - name: envoy.filters.http.header_mutation
                typed_config:
                  "@type": HeaderMutation
                  mutations.request_mutations:
                    - remove_on_match.key_matcher.safe_regex.regex: x[-_.]original[-_.]url
                    - remove_on_match.key_matcher.safe_regex.regex: x[-_.]rewrite[-_.]url
                    - (as in apiKeyAuth, 80feb9cc)
                    - (as in apiKeyAuth, 85cc9d90)
                    - (as in apiKeyAuth, 965d5eb9)
              - (as in apiKeyAuth, f58f0584)
              - name: gatewright.passed
                typed_config:
                  "@type": Config
                  metadata.0:
                    metadata_namespace: gatewright.listener
                    allow_overwrite: true
                    value.passed: true
              - name: envoy.filters.http.set_filter_state
                typed_config:
                  "@type": Config
                  clear_route_cache: true
          gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
        name: upgrade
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
          - (as in apiKeyAuth, 84904bb6)
          - (as in apiKeyAuth, c7e5af7e)
          - (as in bodyLimit, 593a7d26)
          - (as in apiKeyAuth, 1961be33)
          - (as in bodyLimit, 317ac504)
          - (as in apiKeyAuth, f58f0584)
          - (as in bodyLimit, 61a2bcce)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - (as in bodyLimit, 3a604e7c)
      - (as in apiKeyAuth, b6d93348)
      - match.prefix: /
        direct_response.status: 404
        name: none
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in bodyLimit, 4ca3117c)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
