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
          filter_chain.filters:
            - name: gatewright.auth_scheme
              typed_config:
                "@type": Lua
                default_source_code: (as in basicAuth, 012fb8a3)
                stat_prefix: auth_scheme
                clear_route_cache: false
                filter_context.schemes.0:
                  header: authorization
                  scheme: Bearer
                shared_vm_id: gatewright
            - name: envoy.filters.http.set_filter_state
              typed_config:
                "@type": Config
                on_request_headers.0:
                  object_key: gatewright.query.path
                  format_string.text_format_source.inline_string: "%REQ(:path)%"
                  factory_key: envoy.string
            - name: envoy.filters.http.jwt_authn
              typed_config:
                "@type": JwtAuthentication
                providers:
                  staff:
                    issuer: https://id.example.com
                    audiences.0: shop
                    local_jwks.inline_string: '{"keys":[{"kty":"EC","crv":"P-256","x":"Y4KzzIgUErd7_K7tAmABwA2eMCXmbCD25-kvB5hRRio","y":"zjsi3SLhgazDHIRUBUs2igvb3wh1P8T0x5fsQRNmZlc"}]}'
                    payload_in_metadata: claims
                    jwt_cache_config.jwt_cache_size: 512
                  staff/new:
                    issuer: https://id.example.com
                    audiences.0: shop
                    remote_jwks:
                      http_uri:
                        uri: http://operator/keys/b31df1f422e9957b7a147e74efdf8f96
                        cluster: gatewright-providers
                        timeout: 9s
                      cache_duration: 1s
                    payload_in_metadata: claims
                rules.0:
                  match.prefix: /
                  requires.requires_any.requirements:
                    - provider_name: staff
                    - provider_name: staff/new
            - name: gatewright.query_credentials
              typed_config:
                "@type": Lua
                default_source_code.inline_string: (long text, dde28e72)
                stat_prefix: query_credentials
                clear_route_cache: false
                filter_context.edits.0:
                  name: access_token
                  removes: true
                shared_vm_id: gatewright
        name: shop/app/0/0
        request_body_buffer_limit: "262144"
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
          filter_chain.filters:
            - (as in basicAuth, 7e2a6dbf)
            - name: gatewright.auth_scheme
              typed_config:
                "@type": Lua
                default_source_code: (as in basicAuth, 012fb8a3)
                stat_prefix: auth_scheme
                clear_route_cache: false
                filter_context.schemes.0:
                  header: x-token
                  scheme: Token
                shared_vm_id: gatewright
            - name: gatewright.token_cookies
              typed_config:
                "@type": Lua
                default_source_code.inline_string: (long text, 035c3cd5)
                stat_prefix: token_cookies
                clear_route_cache: false
                filter_context.names.0: token
                shared_vm_id: gatewright
            - name: envoy.filters.http.jwt_authn
              typed_config:
                "@type": JwtAuthentication
                providers.staff:
                  issuer: https://id.example.com
                  audiences.0: shop
                  local_jwks.inline_string: '{"keys":[{"kty":"EC","crv":"P-256","x":"vOy9FPiyTAtzvcUtpY-UHnpAAZWJC4l62NxyYzmF2M0","y":"6W4mxEVOPflJJZfEdPGimuY0sBohtuo6TwS-fubUALU"}]}'
                  forward: true
                  from_headers.0:
                    name: x-token
                    value_prefix: "Token "
                  from_params.0: token
                  payload_in_metadata: claims
                  jwt_cache_config.jwt_cache_size: 512
                  from_cookies.0: token
                  claim_to_headers.0:
                    header_name: x-user
                    claim_name: sub
                rules.0:
                  match.prefix: /
                  requires.requires_any.requirements:
                    - provider_name: staff
                    - allow_missing: {}
                bypass_cors_preflight: true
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
          - (as in basicAuth, 7e2a6dbf)
          - (as in jwt, 8b53c63b)
          - (as in jwt, e465b359)
          - (as in jwt, 177d6671)
          - (as in apiKeyAuth, 1961be33)
          - (as in basicAuth, af2c52ec)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes: (as in apiKeyAuth, 5df47d7f)
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in jwt, 119c1a83)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
