cluster:
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: team-a/ext|443
    connect_timeout: 10s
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
      cluster_name: team-a/ext|443
      endpoints:
        - lb_endpoints:
            - endpoint:
                address:
                  socket_address:
                    address: db.example.org
                    port_value: 443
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
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: team-a/grpc|80
    type: EDS
    eds_cluster_config:
      eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
    connect_timeout: 10s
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
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: team-a/plain|80
    type: EDS
    eds_cluster_config:
      eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
    connect_timeout: 10s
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
    name: team-a/plain|80|rule-retries
    type: EDS
    eds_cluster_config:
      eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
    connect_timeout: 10s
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
    alt_stat_name: team-a/plain|80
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
  - "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
    name: team-a/ws|80
    type: EDS
    eds_cluster_config:
      eds_config:
        ads: {}
        initial_fetch_timeout: 0s
        resource_api_version: V3
    connect_timeout: 0.500s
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
endpoint:
  - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
    cluster_name: team-a/grpc|80
    endpoints:
      - lb_endpoints:
          - endpoint:
              address:
                socket_address:
                  address: 192.0.2.3
                  port_value: 8000
  - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
    cluster_name: team-a/plain|80
    endpoints:
      - lb_endpoints:
          - endpoint:
              address:
                socket_address:
                  address: 2001:db8::1
                  port_value: 8000
      - locality:
          zone: a
        lb_endpoints:
          - endpoint:
              address:
                socket_address:
                  address: 192.0.2.2
                  port_value: 8000
      - locality:
          zone: b
        lb_endpoints:
          - endpoint:
              address:
                socket_address:
                  address: 192.0.2.1
                  port_value: 8000
  - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
    cluster_name: team-a/plain|80|rule-retries
  - "@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
    cluster_name: team-a/ws|80
problems:
  - type: endpoint
    resource: team-a/grpc|80
    effect: left-out
    violations:
      - path: ""
        message: not-an-address:8000 is not an IP address and port
      - path: ""
        message: 192.0.2.4:0 is not an IP address and port
