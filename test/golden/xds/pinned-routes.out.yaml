virtualHost:
  - "@type": type.googleapis.com/envoy.config.route.v3.VirtualHost
    name: infra/gw|80+host/*
    domains:
      - "*"
    routes:
      - match:
          prefix: /
          filter_state:
            - key: gatewright.route
              string_match:
                exact: pinned HTTPRoute infra/app/1/0
        direct_response:
          status: 200
        typed_per_filter_config:
          gatewright.route.list:
            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfigPerRoute
            filter_chain:
              filters:
                - name: envoy.filters.http.set_filter_state
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.set_filter_state.v3.Config
                    on_request_headers:
                      - object_key: gatewright.route
                        format_string:
                          text_format_source:
                            inline_string: pinned HTTPRoute infra/app/1/0
                        factory_key: envoy.string
                - name: envoy.filters.http.ip_tagging
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.ip_tagging.v3.IPTagging
                    ip_tags:
                      - ip_tag_name: office
                        ip_list:
                          - address_prefix: 192.0.2.0
                            prefix_len: 24
        name: infra/app/1/0
      - match:
          prefix: /
          filter_state:
            - key: gatewright.route
              string_match:
                prefix: "pinned "
        direct_response:
          status: 500
        name: left-its-rule
      - match:
          prefix: /
          headers:
            - name: :path
              string_match:
                contains: .;
            - name: :path
              string_match:
                safe_regex:
                  regex: "[^?]*/\\.\\.?;.*"
        direct_response:
          status: 400
        name: ambiguous-path
      - match:
          path_separated_prefix: /admin
        direct_response:
          status: 204
        name: infra/app/0/0
      - match:
          prefix: /
        direct_response:
          status: 200
        typed_per_filter_config:
          gatewright.route.list:
            "@type": type.googleapis.com/envoy.extensions.filters.http.filter_chain.v3.FilterChainConfigPerRoute
            filter_chain:
              filters:
                - name: envoy.filters.http.set_filter_state
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.set_filter_state.v3.Config
                    on_request_headers:
                      - object_key: gatewright.route
                        format_string:
                          text_format_source:
                            inline_string: pinned HTTPRoute infra/app/1/0
                        factory_key: envoy.string
                - name: envoy.filters.http.ip_tagging
                  typed_config:
                    "@type": type.googleapis.com/envoy.extensions.filters.http.ip_tagging.v3.IPTagging
                    ip_tags:
                      - ip_tag_name: office
                        ip_list:
                          - address_prefix: 192.0.2.0
                            prefix_len: 24
        name: infra/app/1/0
    typed_per_filter_config:
      gatewright.dot-segments:
        "@type": type.googleapis.com/envoy.config.route.v3.FilterConfig
        disabled: true
