cluster:
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: team-a/app|443|tls
    type: EDS
    eds_cluster_config:
      eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
    connect_timeout: 5s
    per_connection_buffer_limit_bytes: 32768
    lb_policy: LEAST_REQUEST
    circuit_breakers:
      thresholds:
        - max_connections: 4294967295
          max_pending_requests: 4294967295
          max_requests: 4294967295
          max_retries: 4294967295
    transport_socket:
      name: envoy.transport_sockets.tls
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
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
          combined_validation_context:
            default_validation_context:
              match_typed_subject_alt_names:
                - san_type: DNS
                  matcher:
                    exact: app.example.com
                - san_type: URI
                  matcher:
                    exact: spiffe://example.com/app
            validation_context_sds_secret_config:
              name: trust|ryMK1AL_itd0OohIAaO3irGGBWysHzsy5cKTEl8gxIs
              sds_config:
                ads: {}
                initial_fetch_timeout: 0s
                resource_api_version: V3
        sni: app.example.com
    common_lb_config:
      healthy_panic_threshold: {}
    upstream_connection_options:
      tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
    ignore_health_on_host_removal: true
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        common_http_protocol_options:
          idle_timeout: 0.900s
          max_headers_count: 1000
          max_response_headers_kb: 128
        explicit_http_config:
          http_protocol_options: {}
        retry_policy:
          retry_on: connect-failure,refused-stream,reset-before-request
          num_retries: 5
          retry_host_predicate:
            - name: envoy.retry_host_predicates.previous_hosts
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
          host_selection_retry_max_attempts: "1000"
          retry_back_off:
            base_interval: 0.001s
            max_interval: 0.001s
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: team-a/app|443|tls|infra/proxy
    type: EDS
    eds_cluster_config:
      eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
    connect_timeout: 5s
    per_connection_buffer_limit_bytes: 32768
    lb_policy: LEAST_REQUEST
    circuit_breakers:
      thresholds:
        - max_connections: 4294967295
          max_pending_requests: 4294967295
          max_requests: 4294967295
          max_retries: 4294967295
    transport_socket:
      name: envoy.transport_sockets.tls
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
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
          tls_certificate_sds_secret_configs:
            - name: infra/proxy
              sds_config:
                ads: {}
                initial_fetch_timeout: 0s
                resource_api_version: V3
          combined_validation_context:
            default_validation_context:
              match_typed_subject_alt_names:
                - san_type: DNS
                  matcher:
                    safe_regex:
                      regex: (?i)[^.]+\.example\.com
            validation_context_sds_secret_config:
              name: trust|ryMK1AL_itd0OohIAaO3irGGBWysHzsy5cKTEl8gxIs
              sds_config:
                ads: {}
                initial_fetch_timeout: 0s
                resource_api_version: V3
        sni: app.example.com
    common_lb_config:
      healthy_panic_threshold: {}
    upstream_connection_options:
      tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
    ignore_health_on_host_removal: true
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        common_http_protocol_options:
          idle_timeout: 0.900s
          max_headers_count: 1000
          max_response_headers_kb: 128
        explicit_http_config:
          http_protocol_options: {}
        retry_policy:
          retry_on: connect-failure,refused-stream,reset-before-request
          num_retries: 5
          retry_host_predicate:
            - name: envoy.retry_host_predicates.previous_hosts
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
          host_selection_retry_max_attempts: "1000"
          retry_back_off:
            base_interval: 0.001s
            max_interval: 0.001s
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: team-a/lost|443|tls
    type: STATIC
    connect_timeout: 5s
    per_connection_buffer_limit_bytes: 32768
    lb_policy: LEAST_REQUEST
    circuit_breakers:
      thresholds:
        - max_connections: 4294967295
          max_pending_requests: 4294967295
          max_requests: 4294967295
          max_retries: 4294967295
    common_lb_config:
      healthy_panic_threshold: {}
    upstream_connection_options:
      tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
    ignore_health_on_host_removal: true
    load_assignment:
      cluster_name: team-a/lost|443|tls
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        common_http_protocol_options:
          idle_timeout: 0.900s
          max_headers_count: 1000
          max_response_headers_kb: 128
        explicit_http_config:
          http_protocol_options: {}
        retry_policy:
          retry_on: connect-failure,refused-stream,reset-before-request
          num_retries: 5
          retry_host_predicate:
            - name: envoy.retry_host_predicates.previous_hosts
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
          host_selection_retry_max_attempts: "1000"
          retry_back_off:
            base_interval: 0.001s
            max_interval: 0.001s
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: team-a/rpc|443|h2c+tls
    connect_timeout: 5s
    per_connection_buffer_limit_bytes: 32768
    lb_policy: LEAST_REQUEST
    circuit_breakers:
      thresholds:
        - max_connections: 4294967295
          max_pending_requests: 4294967295
          max_requests: 4294967295
          max_retries: 4294967295
    transport_socket:
      name: envoy.transport_sockets.tls
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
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
          alpn_protocols:
            - h2
          combined_validation_context:
            default_validation_context:
              match_typed_subject_alt_names:
                - san_type: DNS
                  matcher:
                    exact: rpc.example.com
            validation_context_sds_secret_config:
              name: trust|ryMK1AL_itd0OohIAaO3irGGBWysHzsy5cKTEl8gxIs
              sds_config:
                ads: {}
                initial_fetch_timeout: 0s
                resource_api_version: V3
        sni: rpc.example.com
    common_lb_config:
      healthy_panic_threshold: {}
    upstream_connection_options:
      tcp_keepalive:
        keepalive_probes: 9
        keepalive_time: 180
        keepalive_interval: 30
    ignore_health_on_host_removal: true
    load_assignment:
      cluster_name: team-a/rpc|443|h2c+tls
      endpoints:
        - lb_endpoints:
            - endpoint:
                address:
                  socket_address:
                    address: rpc.example.com
                    port_value: 443
    typed_extension_protocol_options:
      envoy.extensions.upstreams.http.v3.HttpProtocolOptions:
        "@type": type.googleapis.com/envoy.extensions.upstreams.http.v3.HttpProtocolOptions
        common_http_protocol_options:
          idle_timeout: 0.900s
          max_headers_count: 1000
          max_response_headers_kb: 128
        explicit_http_config:
          http2_protocol_options:
            initial_stream_window_size: 524288
            initial_connection_window_size: 1073741824
            max_header_field_size_kb: 128
        retry_policy:
          retry_on: connect-failure,refused-stream,reset-before-request
          num_retries: 5
          retry_host_predicate:
            - name: envoy.retry_host_predicates.previous_hosts
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate
          host_selection_retry_max_attempts: "1000"
          retry_back_off:
            base_interval: 0.001s
            max_interval: 0.001s
    cluster_type:
      name: envoy.cluster.dns
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.clusters.dns.v3.DnsCluster
        dns_failure_refresh_rate:
          base_interval: 1s
          max_interval: 10s
        respect_dns_ttl: true
        dns_lookup_family: ALL
        all_addresses_in_single_endpoint: true
    wait_for_warm_on_init: false
endpoint:
  - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
    cluster_name: team-a/app|443|tls
  - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
    cluster_name: team-a/app|443|tls|infra/proxy
secret:
  - "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret
    name: infra/proxy
    tls_certificate:
      certificate_chain:
        inline_string: CERTIFICATE
      private_key:
        inline_string: "[redacted]"
  - "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret
    name: trust|ryMK1AL_itd0OohIAaO3irGGBWysHzsy5cKTEl8gxIs
    validation_context:
      trusted_ca:
        inline_string: CERTIFICATE
problems:
  - type: cluster
    resource: team-a/app|443|tls|infra/missing
    origin:
      kind: Service
      namespace: team-a
      name: app
    effect: left-out
    violations:
      - path: transport_socket
        message: the proxy's own certificate cannot be used
