each spec.0:
  HTTPFilter Accepted: True Accepted
  HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
  virtualHost shop/web|80+fast+host/shop.example.com.routes.1.metadata.filter_metadata.gatewright.rerouting:
    host: shop/web|80+fast+host/shop.example.com
    rule: HTTPRoute shop/app/0
  overrides.0:
    origin:
      kind: HTTPFilter
      namespace: shop
      name: filter
    extension: extensions.istio.io/trafficextension/shop.greeter
    config: '{"greeting":"bonjour"}'
    builds: []
the last spec with except:
  HTTPFilter Accepted: True Accepted
  HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets all rules
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes:
      - (as in apiKeyAuth, de342080)
      - match: (as in directResponse, 17867224)
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        metadata: (as in moduleOverride, 521aef4b)
        typed_per_filter_config:
          gatewright.route:
            "@type": FilterConfig
            config: {}
          gatewright.slot.0:
            "@type": CompositePerRoute
            matcher:
              matcher_list.matchers.0:
                predicate: (as in backendCredential, 931796fa)
                on_match.action:
                  name: except
                  typed_config:
                    "@type": ExecuteFilterAction
                    filter_chain.typed_config:
                      - name: gatewright.rerouting.path
                        typed_config:
                          "@type": Config
                          on_request_headers.0:
                            object_key: gatewright.rerouting.path
                            format_string.text_format_source.inline_string: "true"
                            factory_key: envoy.string
                      - name: gatewright.rerouting
                        typed_config:
                          "@type": Config
                          on_request_headers.0:
                            object_key: gatewright.first-path
                            format_string.text_format_source.inline_string: "%PATH(NQ:PATH)%"
                            factory_key: envoy.string
              on_no_match.matcher.on_no_match.action:
                name: filters
                typed_config: (as in bodyLimit, 11cc7f5b)
          gatewright.slot.1:
            "@type": CompositePerRoute
            matcher:
              matcher_list.matchers.0:
                predicate: (as in backendCredential, 931796fa)
                on_match.action:
                  name: except
                  typed_config:
                    "@type": ExecuteFilterAction
                    filter_chain.typed_config:
                      - name: gatewright.rerouting.method
                        typed_config:
                          "@type": Config
                          on_request_headers.0:
                            object_key: gatewright.rerouting.method
                            format_string.text_format_source.inline_string: "true"
                            factory_key: envoy.string
                      - name: gatewright.rerouting
                        typed_config:
                          "@type": Config
                          on_request_headers.0:
                            object_key: gatewright.first-method
                            format_string.text_format_source.inline_string: "%REQ(:METHOD)%"
                            factory_key: envoy.string
              on_no_match: (as in moduleOverride, 89d43a7a)
        name: shop/app/0/0 without filter
        request_body_buffer_limit: "262144"
      - match.prefix: /
        route:
          cluster: shop/app|80
          timeout: 0s
          cluster_not_found_response_code: INTERNAL_SERVER_ERROR
        metadata: (as in moduleOverride, 521aef4b)
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
      - match.prefix: /
        direct_response.status: 404
        name: none
    typed_per_filter_config:
      gatewright.route/0: (as in backendCredential, 00b9311a)
      gatewright.route:
        "@type": FilterConfig
        config: {}
      gatewright.slot.0:
        "@type": FilterConfig
        config: {}
      gatewright.slot.1:
        "@type": FilterConfig
        config: {}
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in idleTimeout, 3216ef53)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  overrides: (as in moduleOverride, da92589a)
