// The internal listener that makes the token calls of all OIDC filters, and fetches unknown keys. It is written as
// JSON, because no other code needs the TypeScript types of most of its messages.
//
// `oauth2` sends a refresh token once for each parallel request, although many providers accept it only once. It also
// sends no User-Agent, encodes only some parameters, and logs no errors. Here `cache_v2` makes all workers share one
// call and its response for 30 s; a table in the script would belong to one worker, and could not wait. A fixed set of
// slots bounds that cache against made-up tokens. Envoy marks the filter as unfinished, so
// test/e2e/authentication/oidc-providers.test.ts covers what we rely on. Two Envoys can still send the same token.
//
// The operator does not make these calls, since sessions would end while it is down. Each call has its own connection,
// because one huge header or many cancellations close a shared one. Discovery does not say how a client must send its
// secret, so the script tries the body and then Basic authentication. The listener never changes, so it is in the
// bootstrap.
import { fromJson, type JsonObject } from "@bufbuild/protobuf";
import { type Bootstrap, BootstrapSchema } from "@gatewright/crd-types/proto/envoy/config/bootstrap/v3/bootstrap_pb";
import { Cluster_LbPolicy, ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { protoRegistry } from "../core/proto/index.ts";
import { luaFiles, type NamedFilter, providerCallsListenerName, type TokenCluster } from "../filters/index.ts";
import { aggregateClusterType } from "./clusters/cluster.ts";
import { type EncodedResource, encodeResource } from "./resource.ts";
import { packHttpProtocolOptions } from "./typed-config.ts";
import { withUpstreamCodec } from "./upstream-filters/index.ts";

const typedConfigJson = (type: string, fields: JsonObject = {}): JsonObject => ({
  "@type": `type.googleapis.com/envoy.${type}`,
  ...fields,
});

const httpFilterJson = (name: string, type: string, fields?: JsonObject): JsonObject => ({
  name,
  typed_config: typedConfigJson(`extensions.filters.http.${type}`, fields),
});

const stepHeaderMatcher = (exact: string) => ({ name: "x-step", string_match: { exact } });

/**
 * A route of the listener. The script handles each call, so the route's own action applies only if the script fails. It
 * returns 500, since a forwarded call would loop back to this listener.
 */
const route = (headers: JsonObject[], configs: JsonObject = {}) => ({
  match: { prefix: "/", headers },
  direct_response: { status: 500 },
  typed_per_filter_config: configs,
});

const allRequests = { default_value: { numerator: 100 } };

const routes = [
  route([{ name: "x-missed", present_match: true }], {
    cache: typedConfigJson("config.route.v3.FilterConfig", { disabled: true }),
  }),
  // A client can cause a token refresh with any made-up cookie, and each holds a slot of the cache and a timer. This
  // limit bounds both. Calls over the limit still go to the provider, but their responses are not shared.
  route([stepHeaderMatcher("redeem")], {
    limit: typedConfigJson("extensions.filters.http.local_ratelimit.v3.LocalRateLimit", {
      stat_prefix: providerCallsListenerName,
      token_bucket: { max_tokens: 1_000, tokens_per_fill: 50, fill_interval: "1s" },
      filter_enabled: allRequests,
      filter_enforced: allRequests,
    }),
  }),
  route([]),
];

const scriptFiles = luaFiles(
  "lua/json.lua",
  "kit/sha256.lua",
  "oidc/report.lua",
  "oidc/new-keys.lua",
  "oidc/provider-calls.lua",
);

/** The listener's script. Its first file is a library, which adds itself to `modules`. */
const script = () => `local modules = {}\n${scriptFiles()}`;

const refreshSlotsScript = luaFiles("oidc/refresh-slots.lua");

const filters = () => [
  httpFilterJson("limit", "local_ratelimit.v3.LocalRateLimit", { stat_prefix: providerCallsListenerName }),
  // Lua cannot sleep, so the script waits by sending a request that this filter delays. Requests that wait for a
  // backend's token use it too, and give up earlier.
  httpFilterJson("timer", "fault.v3.HTTPFault", {
    headers: [stepHeaderMatcher("forget")],
    delay: { fixed_delay: "30s", percentage: { numerator: 100 } },
  }),
  httpFilterJson("slots", "lua.v3.Lua", { default_source_code: { inline_string: refreshSlotsScript() } }),
  httpFilterJson("script", "lua.v3.Lua", { default_source_code: { inline_string: script() } }),
  // The cache merges equal calls, even from different workers: one goes out, and the others wait for its response.
  httpFilterJson("cache", "cache_v2.v3.CacheV2Config", {
    typed_config: typedConfigJson("extensions.http.cache_v2.simple_http_cache.v3.SimpleHttpCacheV2Config"),
    override_upstream_cluster: providerCallsListenerName,
  }),
  httpFilterJson("router", "router.v3.Router"),
];

const failureCounter = {
  name: "envoy.access_loggers.stats",
  filter: { header_filter: { header: stepHeaderMatcher("count") } },
  typed_config: typedConfigJson("extensions.access_loggers.stats.v3.Config", {
    stats_scope: { prefix: "gatewright", max_counters: 10_000 },
    counters: [
      {
        stat: {
          name: "login_failures",
          tags: ["filter", "cause"].map((name) => ({ name, value_format: `%REQ(x-${name})%` })),
        },
        value_fixed: 1,
      },
    ],
  }),
};

const listener = () => ({
  name: providerCallsListenerName,
  stat_prefix: providerCallsListenerName,
  internal_listener: {},
  filter_chains: [
    {
      filters: [
        {
          name: "http",
          typed_config: typedConfigJson("extensions.filters.network.http_connection_manager.v3.HttpConnectionManager", {
            stat_prefix: providerCallsListenerName,
            route_config: { virtual_hosts: [{ name: "all", domains: ["*"], routes }] },
            http_filters: filters(),
            access_log: [failureCounter],
          }),
        },
      ],
    },
  ],
});

const address = { envoy_internal_address: { server_listener_name: providerCallsListenerName } };

const cluster = {
  name: providerCallsListenerName,
  // The limits are high because each refresh of the last 30 s has one request waiting at the timer.
  circuit_breakers: { thresholds: [{ max_connections: 10_000, max_requests: 10_000, max_pending_requests: 10_000 }] },
  typed_extension_protocol_options: {
    "envoy.extensions.upstreams.http.v3.HttpProtocolOptions": typedConfigJson(
      "extensions.upstreams.http.v3.HttpProtocolOptions",
      // A connection for each call. Envoy closes a shared one for a huge header, or for many cancelled calls, which any client can cause.
      {
        explicit_http_config: { http_protocol_options: {} },
        common_http_protocol_options: { max_requests_per_connection: 1 },
      },
    ),
  },
  load_assignment: {
    cluster_name: providerCallsListenerName,
    endpoints: [{ lb_endpoints: [{ endpoint: { address } }] }],
  },
};

let bootstrapAdditions: Bootstrap | undefined;

/** Adds the listener and its cluster. */
export function addProviderCalls(bootstrap: Bootstrap): Bootstrap {
  bootstrapAdditions ??= fromJson(
    BootstrapSchema,
    {
      bootstrap_extensions: [
        {
          name: "envoy.bootstrap.internal_listener",
          typed_config: typedConfigJson("extensions.bootstrap.internal_listener.v3.InternalListener"),
        },
      ],
      static_resources: { listeners: [listener()], clusters: [cluster] },
    },
    { registry: protoRegistry() },
  );
  bootstrap.bootstrapExtensions.push(...bootstrapAdditions.bootstrapExtensions);
  bootstrap.staticResources?.listeners.push(...(bootstrapAdditions.staticResources?.listeners ?? []));
  bootstrap.staticResources?.clusters.push(...(bootstrapAdditions.staticResources?.clusters ?? []));
  return bootstrap;
}

const upstreamOptionsWith = (upstreamHttpFilters: readonly NamedFilter[]) =>
  packHttpProtocolOptions({
    upstreamProtocolOptions: {
      case: "explicitHttpConfig",
      value: { protocolConfig: { case: "httpProtocolOptions", value: {} } },
    },
    httpFilters: withUpstreamCodec(upstreamHttpFilters),
  });

/**
 * Builds the cluster through which a filter gets tokens. It is an aggregate of only the internal listener's cluster,
 * so that it can have upstream filters of its own.
 */
export function buildTokenCluster({ name, filters: upstreamHttpFilters }: TokenCluster): EncodedResource {
  return encodeResource(ClusterSchema, {
    name,
    lbPolicy: Cluster_LbPolicy.CLUSTER_PROVIDED,
    ...aggregateClusterType([providerCallsListenerName]),
    ...(upstreamHttpFilters && { typedExtensionProtocolOptions: upstreamOptionsWith(upstreamHttpFilters()) }),
  });
}

/**
 * The prefixes of the statistics of these calls. The bootstrap excludes them, or the calls would count as requests of
 * clients, and delay a drain.
 */
export const providerCallStatistics = ["http", "listener", "cluster"].map(
  (kind) => `${kind}.${providerCallsListenerName}`,
);
