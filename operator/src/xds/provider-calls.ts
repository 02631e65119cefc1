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
// secret, so the script tries the body and then Basic authentication. Envoys of earlier releases would reject an
// internal listener from xDS, so it is in the bootstrap, and an aggregate cluster lets those Envoys call the provider
// directly.
import { fromJson, type JsonObject } from "@bufbuild/protobuf";
import { type Bootstrap, BootstrapSchema } from "@gatewright/crd-types/proto/envoy/config/bootstrap/v3/bootstrap_pb";
import { Cluster_LbPolicy, ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { protoRegistry } from "../core/proto/index.ts";
import { luaFiles, type NamedFilter, providerCalls, type TokenCluster } from "../filters/index.ts";
import { aggregate } from "./cluster.ts";
import { type EncodedResource, encodeResource } from "./resource.ts";
import { speakingHttp } from "./typed-config.ts";
import { chainOf } from "./upstream-filters/index.ts";

const typed = (type: string, fields: JsonObject = {}): JsonObject => ({
  "@type": `type.googleapis.com/envoy.${type}`,
  ...fields,
});

const filter = (name: string, type: string, fields?: JsonObject): JsonObject => ({
  name,
  typed_config: typed(`extensions.filters.http.${type}`, fields),
});

const isStep = (exact: string) => ({ name: "x-step", string_match: { exact } });

/**
 * A route of the listener. The script handles each call, so the route's own action applies only if the script fails. It
 * returns 500, since a forwarded call would loop back to this listener.
 */
const route = (headers: JsonObject[], configs: JsonObject = {}) => ({
  match: { prefix: "/", headers },
  direct_response: { status: 500 },
  typed_per_filter_config: configs,
});

const always = { default_value: { numerator: 100 } };

const routes = [
  route([{ name: "x-missed", present_match: true }], {
    cache: typed("config.route.v3.FilterConfig", { disabled: true }),
  }),
  // A client can cause a token refresh with any made-up cookie, and each holds a slot of the cache and a timer. This
  // limit bounds both. Calls over the limit still go to the provider, but their responses are not shared.
  route([isStep("redeem")], {
    limit: typed("extensions.filters.http.local_ratelimit.v3.LocalRateLimit", {
      stat_prefix: providerCalls,
      token_bucket: { max_tokens: 1_000, tokens_per_fill: 50, fill_interval: "1s" },
      filter_enabled: always,
      filter_enforced: always,
    }),
  }),
  route([]),
];

const files = luaFiles(
  "lua/json.lua",
  "kit/sha256.lua",
  "oidc/report.lua",
  "oidc/new-keys.lua",
  "oidc/provider-calls.lua",
);

/** The listener's script. Its first file is a library, which adds itself to `modules`. */
const script = () => `local modules = {}\n${files()}`;

const slots = luaFiles("oidc/refresh-slots.lua");

const filters = () => [
  filter("limit", "local_ratelimit.v3.LocalRateLimit", { stat_prefix: providerCalls }),
  // Lua cannot sleep, so the script waits by sending a request that this filter delays. Requests that wait for a
  // backend's token use it too, and give up earlier.
  filter("timer", "fault.v3.HTTPFault", {
    headers: [isStep("forget")],
    delay: { fixed_delay: "30s", percentage: { numerator: 100 } },
  }),
  filter("slots", "lua.v3.Lua", { default_source_code: { inline_string: slots() } }),
  filter("script", "lua.v3.Lua", { default_source_code: { inline_string: script() } }),
  // The cache merges equal calls, even from different workers: one goes out, and the others wait for its response.
  filter("cache", "cache_v2.v3.CacheV2Config", {
    typed_config: typed("extensions.http.cache_v2.simple_http_cache.v3.SimpleHttpCacheV2Config"),
    override_upstream_cluster: providerCalls,
  }),
  filter("router", "router.v3.Router"),
];

const failureCounter = {
  name: "envoy.access_loggers.stats",
  filter: { header_filter: { header: isStep("count") } },
  typed_config: typed("extensions.access_loggers.stats.v3.Config", {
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
  name: providerCalls,
  stat_prefix: providerCalls,
  internal_listener: {},
  filter_chains: [
    {
      filters: [
        {
          name: "http",
          typed_config: typed("extensions.filters.network.http_connection_manager.v3.HttpConnectionManager", {
            stat_prefix: providerCalls,
            route_config: { virtual_hosts: [{ name: "all", domains: ["*"], routes }] },
            http_filters: filters(),
            access_log: [failureCounter],
          }),
        },
      ],
    },
  ],
});

const address = { envoy_internal_address: { server_listener_name: providerCalls } };

const cluster = {
  name: providerCalls,
  // The limits are high because each refresh of the last 30 s has one request waiting at the timer.
  circuit_breakers: { thresholds: [{ max_connections: 10_000, max_requests: 10_000, max_pending_requests: 10_000 }] },
  typed_extension_protocol_options: {
    "envoy.extensions.upstreams.http.v3.HttpProtocolOptions": typed(
      "extensions.upstreams.http.v3.HttpProtocolOptions",
      // A connection for each call. Envoy closes a shared one for a huge header, or for many cancelled calls, which any client can cause.
      {
        explicit_http_config: { http_protocol_options: {} },
        common_http_protocol_options: { max_requests_per_connection: 1 },
      },
    ),
  },
  load_assignment: { cluster_name: providerCalls, endpoints: [{ lb_endpoints: [{ endpoint: { address } }] }] },
};

let parts: Bootstrap | undefined;

/** Adds the listener and its cluster. */
export function addProviderCalls(bootstrap: Bootstrap): Bootstrap {
  parts ??= fromJson(
    BootstrapSchema,
    {
      bootstrap_extensions: [
        {
          name: "envoy.bootstrap.internal_listener",
          typed_config: typed("extensions.bootstrap.internal_listener.v3.InternalListener"),
        },
      ],
      static_resources: { listeners: [listener()], clusters: [cluster] },
    },
    { registry: protoRegistry() },
  );
  bootstrap.bootstrapExtensions.push(...parts.bootstrapExtensions);
  bootstrap.staticResources?.listeners.push(...(parts.staticResources?.listeners ?? []));
  bootstrap.staticResources?.clusters.push(...(parts.staticResources?.clusters ?? []));
  return bootstrap;
}

const optionsWith = (own: readonly NamedFilter[]) =>
  speakingHttp({
    upstreamProtocolOptions: {
      case: "explicitHttpConfig",
      value: { protocolConfig: { case: "httpProtocolOptions", value: {} } },
    },
    httpFilters: chainOf(own),
  });

/**
 * Builds the cluster through which a filter gets tokens: an aggregate of the internal listener's cluster and the
 * provider's. Envoy uses the first of the two that it has. The bootstrap of an earlier release lacks the internal
 * listener, so those Envoys call the provider directly.
 */
export function buildTokenCluster({ name, provider, filters: own }: TokenCluster): EncodedResource {
  return encodeResource(ClusterSchema, {
    name,
    lbPolicy: Cluster_LbPolicy.CLUSTER_PROVIDED,
    ...aggregate([providerCalls, provider]),
    ...(own && { typedExtensionProtocolOptions: optionsWith(own()) }),
  });
}

/**
 * The prefixes of the statistics of these calls. The bootstrap excludes them, or the calls would count as requests of
 * clients, and delay a drain.
 */
export const providerCallStatistics = ["http", "listener", "cluster"].map((kind) => `${kind}.${providerCalls}`);
