// Lists the proxy-wasm and WASI calls that a Wasm plugin may use, for Envoy's `capability_restriction_config`.

const prefixedNames = (prefix: string, text: string): readonly string[] =>
  text.split(/\s+/).map((word) => prefix + word);

/** What every plugin may use. Envoy has only an allow-list, which must name the plugin's own hooks too. https://github.com/proxy-wasm/spec */
const basicCapabilities = [
  ...prefixedNames(
    "proxy_on_",
    `configure context_create delete done downstream_connection_close downstream_data foreign_function grpc_close grpc_receive
    grpc_receive_initial_metadata grpc_receive_trailing_metadata http_call_response memory_allocate new_connection queue_ready
    request_body request_headers request_metadata request_trailers response_body response_headers response_metadata
    response_trailers tick upstream_connection_close upstream_data vm_start`,
  ),
  ...prefixedNames(
    "proxy_",
    `add_header_map_value clear_route_cache close_stream continue_request continue_response continue_stream define_metric done
    get_buffer_bytes get_buffer_status get_configuration get_current_time_nanoseconds get_header_map_pairs get_header_map_size
    get_header_map_value get_log_level get_metric get_shared_data get_status increment_metric log record_metric
    remove_header_map_value replace_header_map_value send_local_response set_buffer_bytes
    set_header_map_pairs set_property set_shared_data set_tick_period_milliseconds validate_configuration`,
  ),
  // Language runtimes call these when they start. They are harmless, since Envoy's WASI has no file system.
  ...prefixedNames(
    "fd_",
    "close fdstat_get fdstat_set_flags filestat_get prestat_dir_name prestat_get read readdir seek write",
  ),
  ...prefixedNames(
    "",
    `args_get args_sizes_get clock_res_get clock_time_get environ_get environ_sizes_get path_filestat_get path_open poll_oneoff
    proc_exit random_get sched_yield`,
  ),
];

const calloutCapabilities = prefixedNames("proxy_", "http_call grpc_call grpc_cancel grpc_close grpc_send grpc_stream");

/**
 * The capabilities that only privileged plugins get: all plugins share the queues, and foreign functions run outside
 * the sandbox.
 */
const privilegedCapabilities = prefixedNames(
  "proxy_",
  "call_foreign_function register_shared_queue resolve_shared_queue enqueue_shared_queue dequeue_shared_queue",
);

/**
 * The capabilities with which a plugin could read or change the requests that skip it. A plugin that some requests skip
 * is published without them. The relay grants them when it has hidden those requests (`hideSkippedRequests`).
 */
export const contextCapabilities = prefixedNames("proxy_", "on_log get_property set_effective_context");

type Permissions = { readonly call: boolean; readonly isPrivileged: boolean; readonly isSkippable?: boolean };

export function buildCapabilities(permissions: Permissions) {
  const allowed = [
    ...basicCapabilities,
    ...(permissions.isSkippable ? [] : contextCapabilities),
    ...(permissions.call ? calloutCapabilities : []),
    ...(permissions.isPrivileged ? privilegedCapabilities : []),
  ];
  return { allowedCapabilities: Object.fromEntries(allowed.map((call) => [call, {}])) };
}
