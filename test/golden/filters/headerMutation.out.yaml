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
        filter_chain.filters:
          - name: envoy.filters.http.header_mutation
            typed_config:
              "@type": HeaderMutation
              mutations:
                request_mutations:
                  - remove: x-c
                  - remove_on_match.key_matcher.safe_regex.regex: x[-_.]b
                  - append:
                      header:
                        key: x-b
                        value: b
                      append_action: OVERWRITE_IF_EXISTS_OR_ADD
                  - append.header:
                      key: x-a
                      value: a
                response_mutations:
                  - remove: x-f
                  - remove: x-e
                  - append:
                      header:
                        key: x-e
                        value: e
                      append_action: OVERWRITE_IF_EXISTS_OR_ADD
                  - append.header:
                      key: x-d
                      value: d
          - name: envoy.filters.http.set_filter_state
            typed_config:
              "@type": Config
              on_request_headers.0:
                object_key: gatewright.query.1
                format_string:
                  omit_empty_values: true
                  text_format_source.inline_string: g
                factory_key: envoy.string
          - name: gatewright.query_mutation
            typed_config:
              "@type": Lua
              default_source_code.inline_string: (long text, 17c7466f)
              stat_prefix: query_mutation
              clear_route_cache: false
              filter_context.edits:
                - name: h
                  removes: true
                - name: g
                  state: gatewright.query.1
                  removes: true
                  addsIfPresent: true
                  addsIfAbsent: true
              shared_vm_id: gatewright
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
          - (as in headerMutation, 80edc89d)
          - (as in headerMutation, 279fcf9f)
          - (as in headerMutation, bcfaf4ba)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes: (as in compression, 9a6e7305)
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in headerMutation, 2ab1261b)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
