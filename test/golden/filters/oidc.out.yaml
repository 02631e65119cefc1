each spec:
  - HTTPFilter Accepted: "True Accepted spec.oidc: browsers keep its cookies only over HTTPS or on localhost, so no login finishes at
      shop.example.com on port 80 of Gateway shop/web (use it only on HTTPS listeners; if a proxy in front terminates TLS, trust it in the
      MeshConfig's spec.clients)"
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    cluster gatewright-providers|shop/filter|url|id.example.com:
      "@type": Cluster
      lb_policy: CLUSTER_PROVIDED
      cluster_type: (as in backendCredential, 41256809)
    cluster shop/filter|url|id.example.com:
      "@type": Cluster
      connect_timeout: 5s
      per_connection_buffer_limit_bytes: 32768
      lb_policy: LEAST_REQUEST
      circuit_breakers: (as in backendCredential, 5eacf6b0)
      transport_socket:
        name: envoy.transport_sockets.tls
        typed_config:
          "@type": UpstreamTlsContext
          common_tls_context:
            tls_params:
              tls_minimum_protocol_version: TLSv1_2
              tls_maximum_protocol_version: TLSv1_3
              cipher_suites:
                - ECDHE-ECDSA-AES128-GCM-SHA256
                - ECDHE-RSA-AES128-GCM-SHA256
                - ECDHE-ECDSA-CHACHA20-POLY1305
                - ECDHE-RSA-CHACHA20-POLY1305
                - ECDHE-ECDSA-AES256-GCM-SHA384
                - ECDHE-RSA-AES256-GCM-SHA384
                - ECDHE-ECDSA-AES128-SHA
                - ECDHE-RSA-AES128-SHA
                - ECDHE-ECDSA-AES256-SHA
                - ECDHE-RSA-AES256-SHA
              ecdh_curves:
                - X25519
                - P-256
                - P-384
                - P-521
                - X25519MLKEM768
              signature_algorithms:
                - ecdsa_secp256r1_sha256
                - rsa_pss_rsae_sha256
                - rsa_pkcs1_sha256
                - ecdsa_secp384r1_sha384
                - rsa_pss_rsae_sha384
                - rsa_pkcs1_sha384
                - ecdsa_secp521r1_sha512
                - rsa_pss_rsae_sha512
                - rsa_pkcs1_sha512
                - ed25519
                - rsa_pkcs1_sha1
            validation_context:
              trusted_ca.filename: /etc/ssl/certs/ca-certificates.crt
              match_typed_subject_alt_names.0:
                san_type: DNS
                matcher.exact: id.example.com
          sni: id.example.com
      common_lb_config.healthy_panic_threshold: {}
      alt_stat_name: shop/filter|url|id_example_com
      upstream_connection_options.tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
      ignore_health_on_host_removal: true
      load_assignment:
        cluster_name: shop/filter|url|id.example.com
        endpoints.0:
          lb_endpoints.0:
            endpoint.address.socket_address:
              address: id.example.com
              port_value: 443
      typed_extension_protocol_options: (as in errorPages, 7d9983f4)
      cluster_type:
        name: envoy.cluster.dns
        typed_config:
          "@type": DnsCluster
          dns_failure_refresh_rate:
            base_interval: 1s
            max_interval: 10s
          respect_dns_ttl: true
          dns_lookup_family: ALL
          all_addresses_in_single_endpoint: true
      wait_for_warm_on_init: false
    secret shop/filter/oidc-f4706a23bb-sessions: (as in backendCredential, 2832b9c8)
    virtualHost shop/web|80+fast+host/shop.example.com:
      routes:
        - match: (as in apiKeyAuth, 86a128ae)
          direct_response.status: 400
          typed_per_filter_config.gatewright.route.list:
            "@type": FilterConfig
            disabled: true
          name: ambiguous-path
        - match:
            prefix: /
            headers.0:
              name: :method
              string_match.safe_regex.regex: .*[a-z].*
          direct_response.status: 400
          typed_per_filter_config: (as in oidc, 321fda11)
          name: ambiguous-method
        - match.path: /oauth2/filter/callback
          direct_response.status: 404
          name: shop/filter//oauth2/filter/callback
        - match.path: /oauth2/filter/logout
          direct_response.status: 404
          name: shop/filter//oauth2/filter/logout
        - (as in apiKeyAuth, b6d93348)
      typed_per_filter_config.gatewright.route.list:
        "@type": FilterChainConfigPerRoute
        filter_chain.filters:
          - name: gatewright.login_answers
            typed_config:
              "@type": Lua
              default_source_code.inline_string: (long text, 506dd9d4)
              stat_prefix: login_answers
              clear_route_cache: false
              filter_context:
                filter: shop/filter
                domain: ""
                callback: /oauth2/filter/callback
                logout: /oauth2/filter/logout
                endSession: https://id.example.com/logout
              shared_vm_id: gatewright
          - name: envoy.filters.http.oauth2
            typed_config:
              "@type": OAuth2
              config:
                token_endpoint:
                  uri: https://id.example.com/token?gatewright=shop%2Ffilter,shop%2Ffilter%7Curl%7Cid.example.com
                  cluster: gatewright-providers|shop/filter|url|id.example.com
                  timeout: 10s
                authorization_endpoint: https://id.example.com/authorize
                credentials:
                  client_id: shop
                  hmac_secret:
                    name: shop/filter/oidc-f4706a23bb-sessions
                    sds_config:
                      ads: {}
                      initial_fetch_timeout: 0s
                      resource_api_version: V3
                  cookie_names:
                    bearer_token: oidc-f4706a23bb-access
                    oauth_hmac: oidc-f4706a23bb-hmac
                    oauth_expires: oidc-f4706a23bb-expires
                    id_token: oidc-f4706a23bb-id
                    refresh_token: oidc-f4706a23bb-refresh
                    oauth_nonce: oidc-f4706a23bb-nonce
                    code_verifier: oidc-f4706a23bb-verifier
                redirect_uri: "%REQ(x-forwarded-proto)%://%REQ(x-forwarded-host?:authority)%/oauth2/filter/callback"
                redirect_path_matcher.path.exact: /oauth2/filter/callback
                signout_path.path.exact: /oauth2/filter/logout
                auth_scopes:
                  - openid
                  - email
                  - profile
                auth_type: TLS_CLIENT_AUTH
                use_refresh_token: true
                default_expires_in: 300s
                deny_redirect_matcher:
                  - name: :method
                    invert_match: true
                    string_match.safe_regex.regex: GET|HEAD
                  - name: sec-fetch-mode
                    invert_match: true
                    string_match.exact: navigate
                  - name: accept
                    invert_match: true
                    string_match.contains: text/html
                    treat_missing_header_as_empty: true
                preserve_authorization_header: true
                disable_access_token_set_cookie: true
                cookie_configs:
                  bearer_token_cookie_config.same_site: LAX
                  oauth_hmac_cookie_config.same_site: LAX
                  oauth_expires_cookie_config.same_site: LAX
                  id_token_cookie_config.same_site: LAX
                  refresh_token_cookie_config.same_site: LAX
                  oauth_nonce_cookie_config.same_site: LAX
                  code_verifier_cookie_config.same_site: LAX
                end_session_endpoint: https://id.example.com/logout
                original_request_uri: "%REQ(x-forwarded-proto)%://%REQ(x-forwarded-host?:authority)%"
                forward_id_token.header: x-id-token
                post_logout_redirect_uri.uri: "%REQ(x-forwarded-proto)%://%REQ(x-forwarded-host?:authority)%/"
                token_cookie_chunking.max_chunks: 12
          - name: gatewright.cookies
            typed_config:
              "@type": HeaderMutation
              mutations.request_mutations:
                - remove: cookie
                - append.header:
                    key: cookie
                    value: "%REQ(x-gatewright-cookies)%"
                - remove: x-gatewright-cookies
                - remove: x-id_token
                - remove: x-id.token
                - remove: x_id-token
                - remove: x_id_token
                - remove: x_id.token
                - remove: x.id-token
                - remove: x.id_token
                - remove: x.id.token
          - name: envoy.filters.http.jwt_authn
            typed_config:
              "@type": JwtAuthentication
              providers:
                login:
                  issuer: https://id.example.com
                  audiences.0: shop
                  local_jwks: (as in jwt, f7f1b948)
                  from_headers.0:
                    name: x-id-token
                  payload_in_metadata: claims
                  jwt_cache_config.jwt_cache_size: 512
                  require_expiration: true
                login-1:
                  issuer: https://id.example.com
                  audiences.0: shop
                  remote_jwks: (as in jwt, 7731a352)
                  from_headers.0:
                    name: x-id-token
                  payload_in_metadata: claims
                  failed_status_in_metadata: oidc-f4706a23bb-
                  require_expiration: true
              rules.0:
                match.prefix: /
                requires.requires_any.requirements:
                  - provider_name: login
                  - provider_name: login-1
  - HTTPFilter Accepted: (as in oidc, b66a5882)
    HTTPRoute gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter guards all rules
    cluster gatewright-providers|shop/filter|url|id.example.com: (as in oidc, b5c223d6)
    cluster shop/filter|url|id.example.com: (as in oidc, 48016ee4)
    secret shop/filter/oidc-b4f121e89b-client: (as in backendCredential, 2832b9c8)
    secret shop/filter/oidc-b4f121e89b-sessions: (as in backendCredential, 2832b9c8)
    virtualHost shop/web|80+fast+host/shop.example.com:
      routes:
        - (as in oidc, bf6d3965)
        - (as in oidc, 20a15094)
        - match.path: /back
          direct_response.status: 404
          name: shop/filter//back
        - match.path: /out
          direct_response.status: 404
          name: shop/filter//out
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
                matcher_list.matchers.0:
                  predicate.or_matcher.predicate:
                    - single_predicate:
                        input:
                          name: state
                          typed_config:
                            "@type": FilterStateInput
                            key: gatewright.except/4fc57dda50a3
                        value_match.exact: "true"
                    - and_matcher.predicate:
                        - and_matcher.predicate:
                            - single_predicate:
                                input: (as in apiKeyAuth, 61fd344f)
                                value_match.safe_regex:
                                  google_re2: {}
                                  regex: /assets(?:/.*)?(?:\?.*)?
                            - (as in apiKeyAuth, 3f15c149)
                        - not_matcher.single_predicate:
                            input: (as in apiKeyAuth, 61fd344f)
                            value_match.safe_regex:
                              google_re2: {}
                              regex: /back(?:\?.*)?
                        - not_matcher.single_predicate:
                            input: (as in apiKeyAuth, 61fd344f)
                            value_match.safe_regex:
                              google_re2: {}
                              regex: /out(?:\?.*)?
                  on_match.action:
                    name: except
                    typed_config:
                      "@type": ExecuteFilterAction
                      filter_chain.typed_config:
                        - name: gatewright.except/4fc57dda50a3
                          typed_config:
                            "@type": Config
                            on_request_headers.0:
                              object_key: gatewright.except/4fc57dda50a3
                              format_string.text_format_source.inline_string: "true"
                              factory_key: envoy.string
                        - name: envoy.filters.http.header_mutation
                          typed_config:
                            "@type": HeaderMutation
                            mutations.request_mutations:
                              - remove_on_match.key_matcher.safe_regex.regex: x[-_.]id[-_.]token
                              - remove_on_match.key_matcher.safe_regex.regex: x[-_.]email
                              - remove_on_match.key_matcher.safe_regex.regex: x[-_.]original[-_.]url
                              - remove_on_match.key_matcher.safe_regex.regex: x[-_.]rewrite[-_.]url
                        - name: gatewright.login_cookies
                          typed_config:
                            "@type": Lua
                            default_source_code.inline_string: (long text, 19fdb70d)
                            stat_prefix: login_cookies
                            clear_route_cache: false
                            filter_context.prefixes.0: oidc-b4f121e89b-
                            shared_vm_id: gatewright
                on_no_match.matcher.on_no_match.action:
                  name: filters
                  typed_config:
                    "@type": ExecuteFilterAction
                    filter_chain.typed_config.0:
                      name: envoy.filters.http.header_mutation
                      typed_config:
                        "@type": HeaderMutation
                        mutations.request_mutations:
                          - remove: x-email
                          - remove: x_email
                          - remove: x.email
            gatewright.slot.1:
              "@type": CompositePerRoute
              matcher:
                matcher_list.matchers.0:
                  predicate: (as in oidc, bedcba68)
                  on_match: (as in externalProcessor, 6e42c7d3)
                on_no_match.matcher.on_no_match.action:
                  name: filters
                  typed_config:
                    "@type": ExecuteFilterAction
                    filter_chain.typed_config:
                      - name: gatewright.login_answers
                        typed_config:
                          "@type": Lua
                          default_source_code.inline_string: (long text, 6a38cb73)
                          stat_prefix: login_answers
                          clear_route_cache: false
                          filter_context:
                            filter: shop/filter
                            domain: ; Domain=example.com
                            callback: /back
                            logout: /out
                            endSession: https://id.example.com/logout
                          shared_vm_id: gatewright
                      - name: envoy.filters.http.oauth2
                        typed_config:
                          "@type": OAuth2
                          config:
                            token_endpoint: (as in oidc, 11463bd5)
                            authorization_endpoint: https://id.example.com/authorize
                            credentials:
                              client_id: shop
                              token_secret:
                                name: shop/filter/oidc-b4f121e89b-client
                                sds_config:
                                  ads: {}
                                  initial_fetch_timeout: 0s
                                  resource_api_version: V3
                              hmac_secret:
                                name: shop/filter/oidc-b4f121e89b-sessions
                                sds_config:
                                  ads: {}
                                  initial_fetch_timeout: 0s
                                  resource_api_version: V3
                              cookie_names:
                                bearer_token: oidc-b4f121e89b-access
                                oauth_hmac: oidc-b4f121e89b-hmac
                                oauth_expires: oidc-b4f121e89b-expires
                                id_token: oidc-b4f121e89b-id
                                refresh_token: oidc-b4f121e89b-refresh
                                oauth_nonce: oidc-b4f121e89b-nonce
                                code_verifier: oidc-b4f121e89b-verifier
                              cookie_domain: example.com
                            redirect_uri: "%REQ(x-forwarded-proto)%://%REQ(x-forwarded-host?:authority)%/back"
                            redirect_path_matcher.path.exact: /back
                            signout_path.path.exact: /out
                            forward_bearer_token: true
                            pass_through_matcher.0:
                              name: authorization
                              string_match:
                                prefix: "Bearer "
                                ignore_case: true
                            auth_scopes:
                              - openid
                              - email
                            auth_type: BASIC_AUTH
                            use_refresh_token: true
                            default_expires_in: 300s
                            deny_redirect_matcher: (as in oidc, 7abe40d9)
                            cookie_configs: (as in oidc, 427627de)
                            end_session_endpoint: https://id.example.com/logout
                            original_request_uri: "%REQ(x-forwarded-proto)%://%REQ(x-forwarded-host?:authority)%"
                            forward_id_token.header: x-id-token
                            post_logout_redirect_uri.uri: "%REQ(x-forwarded-proto)%://%REQ(x-forwarded-host?:authority)%/"
                            token_cookie_chunking.max_chunks: 8
            gatewright.slot.2:
              "@type": CompositePerRoute
              matcher:
                matcher_list: (as in oidc, 87fe2739)
                on_no_match.matcher.on_no_match.action:
                  name: filters
                  typed_config:
                    "@type": ExecuteFilterAction
                    filter_chain.typed_config:
                      - (as in oidc, ae88848d)
                      - (as in jwt, a335d46b)
            gatewright.slot.3:
              "@type": CompositePerRoute
              matcher:
                matcher_list: (as in oidc, 87fe2739)
                on_no_match.matcher.on_no_match.action:
                  name: filters
                  typed_config:
                    "@type": ExecuteFilterAction
                    filter_chain.typed_config.0:
                      name: envoy.filters.http.jwt_authn
                      typed_config:
                        "@type": JwtAuthentication
                        providers:
                          login:
                            issuer: https://id.example.com
                            audiences.0: shop
                            local_jwks: (as in jwt, f7f1b948)
                            from_headers.0:
                              name: x-id-token
                            payload_in_metadata: claims
                            jwt_cache_config.jwt_cache_size: 512
                            claim_to_headers.0:
                              header_name: x-email
                              claim_path.0:
                                key: email
                            require_expiration: true
                          login-1:
                            issuer: https://id.example.com
                            audiences.0: shop
                            remote_jwks: (as in jwt, 7731a352)
                            from_headers.0:
                              name: x-id-token
                            payload_in_metadata: claims
                            claim_to_headers.0:
                              header_name: x-email
                              claim_path.0:
                                key: email
                            failed_status_in_metadata: oidc-b4f121e89b-
                            require_expiration: true
                          bearer:
                            issuer: https://id.example.com
                            audiences.0: api
                            local_jwks: (as in jwt, f7f1b948)
                            forward: true
                            from_headers.0:
                              name: authorization
                              value_prefix: "Bearer "
                            payload_in_metadata: claims
                            jwt_cache_config.jwt_cache_size: 512
                            claim_to_headers.0:
                              header_name: x-email
                              claim_path.0:
                                key: email
                            require_expiration: true
                          bearer-1:
                            issuer: https://id.example.com
                            audiences.0: api
                            remote_jwks: (as in jwt, 7731a352)
                            forward: true
                            from_headers.0:
                              name: authorization
                              value_prefix: "Bearer "
                            payload_in_metadata: claims
                            claim_to_headers.0:
                              header_name: x-email
                              claim_path.0:
                                key: email
                            require_expiration: true
                        rules:
                          - match:
                              prefix: /
                              headers.0:
                                name: x-id-token
                                present_match: true
                            requires.requires_any.requirements:
                              - provider_name: login
                              - provider_name: login-1
                          - match.prefix: /
                            requires.requires_any.requirements:
                              - provider_name: bearer
                              - provider_name: bearer-1
            gatewright.route.list:
              "@type": FilterConfig
              disabled: true
          name: shop/app/0/0
          request_body_buffer_limit: "262144"
      typed_per_filter_config:
        gatewright.route/1: (as in externalProcessor, f42ddaaf)
        gatewright.route.list:
          "@type": FilterChainConfigPerRoute
          filter_chain.filters:
            - (as in oidc, ce26e590)
            - (as in oidc, ff410fba)
            - (as in oidc, c3ef70a2)
            - (as in oidc, ae88848d)
            - (as in jwt, a335d46b)
            - (as in oidc, 869c26fb)
the last spec with except:
  Gateway gatewright.dev/HTTPFilterAffected: True Targeted HTTPFilter shop/filter targets it
  HTTPFilter Accepted: (as in oidc, b66a5882)
  cluster gatewright-providers|shop/filter|url|id.example.com: (as in oidc, b5c223d6)
  cluster shop/filter|url|id.example.com: (as in oidc, 48016ee4)
  secret shop/filter/oidc-b4f121e89b-client: (as in backendCredential, 2832b9c8)
  secret shop/filter/oidc-b4f121e89b-sessions: (as in backendCredential, 2832b9c8)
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
          - name: gatewright.except/56ad15257ca9
            typed_config:
              "@type": RBAC
              shadow_rules_stat_prefix: except_
              shadow_matcher:
                matcher_list.matchers.0:
                  predicate.or_matcher.predicate:
                    - single_predicate:
                        input:
                          name: state
                          typed_config:
                            "@type": FilterStateInput
                            key: gatewright.except/56ad15257ca9
                        value_match.exact: "true"
                    - and_matcher.predicate:
                        - or_matcher.predicate:
                            - (as in apiKeyAuth, f1cd5d35)
                            - (as in oidc, 03f14979)
                        - (as in oidc, a6084559)
                        - (as in oidc, d6b1b8b8)
                  on_match: (as in apiKeyAuth, bbbce7a0)
                on_no_match: (as in apiKeyAuth, ac1de8ee)
          - name: gatewright.except/switch
            typed_config:
              "@type": Config
              on_request_headers:
                - object_key: gatewright.except/56ad15257ca9
                  format_string: (as in apiKeyAuth, ef8f453a)
                  factory_key: envoy.string
                - object_key: gatewright.skipping
                  format_string.text_format_source.inline_string: "%FILTER_STATE(gatewright.except/56ad15257ca9:PLAIN)%"
                  factory_key: envoy.string
          - (as in oidc, ce26e590)
          - (as in oidc, ff410fba)
          - (as in oidc, c3ef70a2)
          - (as in oidc, ae88848d)
          - (as in jwt, a335d46b)
          - (as in oidc, 869c26fb)
          - name: gatewright.except/switch
            typed_config:
              "@type": Config
              on_request_headers.0:
                object_key: gatewright.skipping
                format_string.text_format_source.inline_string: not %FILTER_STATE(gatewright.except/56ad15257ca9:PLAIN)%
                factory_key: envoy.string
          - name: envoy.filters.http.header_mutation
            typed_config:
              "@type": HeaderMutation
              mutations.request_mutations:
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]id[-_.]token
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]email
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]original[-_.]url
                - remove_on_match.key_matcher.safe_regex.regex: x[-_.]rewrite[-_.]url
                - (as in apiKeyAuth, 80feb9cc)
                - (as in apiKeyAuth, 85cc9d90)
                - (as in apiKeyAuth, 965d5eb9)
          - (as in oidc, 4cbfedcd)
          - (as in apiKeyAuth, f58f0584)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
  virtualHost shop/web|80+fast+host/shop.example.com:
    routes: (as in apiKeyAuth, 5df47d7f)
    typed_per_filter_config:
      gatewright.listener:
        "@type": FilterConfig
        config: {}
      gatewright.listener.first: (as in oidc, 8ffc1682)
      gatewright.except/switch: (as in apiKeyAuth, 88766dc4)
      gatewright.dot-segments: (removed)
