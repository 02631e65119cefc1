const runsUserCode = "runs code in the proxy; use a TrafficExtension";
const callsServers = "calls a server, which needs a backend reference and a grant";
const namesClusters = "names clusters of the proxy, which users do not know";
const shedsLoad = "loses its measurements whenever any route changes; use loadShedding of a ServicePolicy";
const unfinished = "is work in progress in Envoy";
const unchecked = "has a configuration that Gatewright does not check";
const readsFiles = "reads files of the proxy";
const managedByGatewright = "is set up by Gatewright itself";

/**
 * HTTP filters of Envoy 1.40.2 that no HTTPFilter can name, with the reason. Together with those in `filters/list.ts`,
 * these are all the filters of Envoy's binary; a test asks the binary.
 */
const reasonByFilter: Readonly<Record<string, string>> = {
  a2a: unfinished,
  adaptive_concurrency: shedsLoad,
  admission_control: shedsLoad,
  ai_protocol_manager: unfinished,
  alternate_protocols_cache: "is for proxies in front of clients",
  aws_eventstream_parser: unfinished,
  aws_lambda: `${callsServers}, and uses the credentials of the proxy`,
  aws_request_signing: "signs with the credentials of the proxy",
  bandwidth_share: "shares buckets by name with routes of other namespaces; use bandwidth_limit",
  cache: "skips the rewrites and timeouts of routes; use the typed form cache",
  cache_v2: unfinished,
  composite: `${managedByGatewright}: it holds the filters of HTTPFilters`,
  credential_injector: "crashes Envoy 1.40.2 when a route configures it; use backendCredential",
  dynamic_forward_proxy: "sends requests to whatever host a client names",
  file_server: readsFiles,
  file_system_buffer: "writes files of the proxy",
  filter_chain: "contains other filters, which Gatewright could not check",
  gcp_authn: callsServers,
  geoip: "reads files of the proxy; use the form geoIP, or countries and asns of rbac",
  grpc_field_extraction: unchecked,
  grpc_json_reverse_transcoder: unchecked,
  lua: "runs code in the proxy; use the typed form lua",
  match_delegate: "contains other filters, which Gatewright could not check",
  mcp: unfinished,
  mcp_json_rest_bridge: unfinished,
  mcp_router: namesClusters,
  oauth2: "needs secrets and a server; use the typed form oidc",
  on_demand: managedByGatewright,
  original_src: "connects from the client's address, which needs privileges that proxies lack",
  proto_api_scrubber: unchecked,
  proto_message_extraction: unfinished,
  rate_limit_quota: callsServers,
  router: `${managedByGatewright}: it ends the chain`,
  sse_to_metadata: unfinished,
  stateful_session: "is what sessionPersistence of a route sets up",
  tap: "writes what others send to files or to the admin interface",
  thrift_to_metadata: "is for Thrift",
  wasm: runsUserCode,
};

/** Why an HTTPFilter cannot name a filter of Envoy, by the filter's name. */
export const unavailableFilters: ReadonlyMap<string, string> = new Map([
  ...Object.entries(reasonByFilter).map(([name, reason]) => [`envoy.filters.http.${name}`, reason] as const),
  ["envoy.extensions.filters.http.dynamic_modules", runsUserCode],
]);
