import { type DescMessage, fromBinary, type MessageShape } from "@bufbuild/protobuf";
import { ApiKeyAuthSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/api_key_auth/v3/api_key_auth_pb";
import { BandwidthLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/bandwidth_limit/v3/bandwidth_limit_pb";
import { BasicAuthSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/basic_auth/v3/basic_auth_pb";
import { BodySizeLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/body_size_limit/v3/body_size_limit_pb";
import {
  BufferPerRouteSchema,
  BufferSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/buffer/v3/buffer_pb";
import { CdnLoopConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/cdn_loop/v3/cdn_loop_pb";
import { CompressorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/compressor/v3/compressor_pb";
import { FilterConfigSchema as ConnectGrpcBridgeSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/connect_grpc_bridge/v3/config_pb";
import { CorsPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/cors/v3/cors_pb";
import { CsrfPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/csrf/v3/csrf_pb";
import { CustomResponseSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/custom_response/v3/custom_response_pb";
import { DecompressorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/decompressor/v3/decompressor_pb";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import { ConfigSchema as GrpcHttp1BridgeSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_http1_bridge/v3/config_pb";
import { FilterConfigSchema as GrpcHttp1ReverseBridgeSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_http1_reverse_bridge/v3/config_pb";
import { GrpcJsonTranscoderSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_json_transcoder/v3/transcoder_pb";
import { FilterConfigSchema as GrpcStatsSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_stats/v3/config_pb";
import { GrpcWebSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/grpc_web/v3/grpc_web_pb";
import { HeaderMutationPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { ConfigSchema as HeaderToMetadataSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { HealthCheckSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/health_check/v3/health_check_pb";
import { IPTaggingSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ip_tagging/v3/ip_tagging_pb";
import { JsonToMetadataSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/json_to_metadata/v3/json_to_metadata_pb";
import { JwtAuthenticationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import { LocalRateLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import {
  RBACPerRouteSchema,
  RBACSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { ConfigSchema as SetFilterStateSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_filter_state/v3/set_filter_state_pb";
import { ConfigSchema as SetMetadataSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_metadata/v3/set_metadata_pb";
import { defaultExtensionFilters, type ExtensionFilterName } from "../../core/ir/index.ts";
import { packAny } from "../proto/index.ts";
import { authenticationChecks, inspectApiKeyAuth, inspectBasicAuth } from "./authentication.ts";
import { bodyChecks, prepareCompressor } from "./bodies.ts";
import { corsChecks } from "./cors.ts";
import { grpcChecks } from "./grpc.ts";
import { prepareHeaderMutation } from "./header-mutation.ts";
import { headerToMetadataChecks } from "./header-to-metadata.ts";
import { jwtChecks, prepareJwt } from "./jwt.ts";
import { metadataChecks } from "./metadata.ts";
import { rateLimitChecks } from "./rate-limit.ts";
import { rbacChecks } from "./rbac.ts";
import { coverRbacPaths } from "./rbac-paths.ts";
import type { Placement, Prepared } from "./traits.ts";
import type { MessageCheck } from "./visit.ts";

/** A filter whose configuration we know how to check. */
export type KnownFilter = Placement & {
  readonly name: string;
  /** The only message type that an HTTPFilter may use. Envoy ignores another type, or rejects the route table. */
  readonly perRoute: DescMessage;
  /** Converts the per-route `config` to the filter's own configuration. The filter must not change the request's host. */
  readonly prepare: (config: Uint8Array) => Prepared;
  /** Older releases had a chain entry for this filter, which reads its per-route configuration too. */
  readonly isInOldChains: boolean;
  /** It makes responses depend on the header `Origin`, without telling caches. */
  readonly variesByOrigin?: true;
  /** For the documentation. */
  readonly does: string;
  /** Why it may be named by default, or why an administrator has to allow it. */
  readonly reason: string;
  /** The checks in Envoy's code beyond its field rules, and our own restrictions. */
  readonly checks: readonly MessageCheck[];
  /** Messages that may be packed into the configuration. */
  readonly nested: readonly string[];
};

type Row = Pick<KnownFilter, "perRoute" | "prepare" | "does" | "reason"> & Partial<KnownFilter>;

/** A filter whose per-route configuration has the same type as its own. */
function itself<Desc extends DescMessage>(
  schema: Desc,
  inspect?: (config: MessageShape<Desc>) => Partial<Prepared>,
): Pick<KnownFilter, "perRoute" | "prepare"> {
  const prepare = (bytes: Uint8Array) => {
    const config = fromBinary(schema, bytes);
    return { typedConfig: packAny<DescMessage>(schema, config), ...inspect?.(config) };
  };
  return { perRoute: schema, prepare };
}

const unfinished = "is work in progress in Envoy";
const headerInput = "envoy.type.matcher.v3.HttpRequestHeaderMatchInput";
const compression = (direction: "compressor" | "decompressor"): readonly string[] => [
  `envoy.extensions.compression.brotli.${direction}.v3.Brotli`,
  `envoy.extensions.compression.gzip.${direction}.v3.Gzip`,
  `envoy.extensions.compression.zstd.${direction}.v3.Zstd`,
];

/**
 * All filters that an HTTPFilter can name. A mesh may allow any subset, including those that are off by default. It
 * cannot allow others, because nothing would validate their configuration; `unavailable-filters.ts` gives the reason
 * for each.
 */
const table: Readonly<Record<ExtensionFilterName, Row>> = {
  "envoy.filters.http.api_key_auth": {
    ...itself(ApiKeyAuthSchema, inspectApiKeyAuth),
    does: "requires one of the listed API keys, and can tell the backend whose key it is",
    reason: "can only refuse requests",
    checks: authenticationChecks,
  },
  "envoy.filters.http.bandwidth_limit": {
    ...itself(BandwidthLimitSchema),
    does: "slows requests, responses or both down to a number of KiB a second",
    reason: "slows only the rule that names it",
    checks: bodyChecks,
  },
  "envoy.filters.http.basic_auth": {
    ...itself(BasicAuthSchema, inspectBasicAuth),
    does: "asks for a user name and a password (RFC 7617)",
    reason: "can only refuse requests",
    checks: authenticationChecks,
  },
  "envoy.filters.http.body_size_limit": {
    ...itself(BodySizeLimitSchema, ({ maxRequestBytes }) => ({ maxBodyBytes: Number(maxRequestBytes ?? Infinity) })),
    limitsBody: true,
    does: "answers 413 to requests with a body that is too long, without holding bodies back",
    reason: "can only refuse requests",
  },
  "envoy.filters.http.buffer": {
    perRoute: BufferPerRouteSchema,
    prepare: (config) => {
      const { override } = fromBinary(BufferPerRouteSchema, config);
      // Envoy's buffer filter has no no-op configuration.
      if (override.case !== "buffer") return { typedConfig: packAny(HeaderToMetadataSchema, {}) };
      return {
        typedConfig: packAny(BufferSchema, override.value),
        maxBodyBytes: override.value.maxRequestBytes ?? Infinity,
      };
    },
    limitsBody: true,
    // It does not count what has come while another filter waited, and a body beyond that filter's buffer would never be read to its end.
    waitsFirst: true,
    isInOldChains: true,
    does: "waits for the whole body of a request before the backend gets any of it",
    reason: "a route may make the proxy hold large bodies in memory",
  },
  "envoy.filters.http.cdn_loop": {
    ...itself(CdnLoopConfigSchema),
    does: "answers 502 to requests that have come through here before (RFC 8586)",
    reason: "can only refuse requests",
    checks: bodyChecks,
  },
  "envoy.filters.http.compressor": {
    perRoute: CompressorSchema,
    prepare: prepareCompressor,
    does: "compresses responses, requests or both",
    reason: "changes nothing but how a body is encoded",
    checks: bodyChecks,
    nested: compression("compressor"),
  },
  "envoy.filters.http.connect_grpc_bridge": {
    ...itself(ConnectGrpcBridgeSchema),
    does: "lets clients of the Connect protocol call gRPC backends",
    reason: unfinished,
  },
  "envoy.filters.http.cors": {
    ...itself(CorsPolicySchema),
    hasOwnEntry: true,
    variesByOrigin: true,
    does: "answers CORS preflights and adds CORS headers, also for GRPCRoutes and Services",
    reason: "does what the filter CORS of an HTTPRoute does",
    checks: corsChecks,
  },
  "envoy.filters.http.csrf": {
    ...itself(CsrfPolicySchema),
    isInOldChains: true,
    does: "refuses requests that change something and come from a page of another site",
    reason: "can only refuse requests",
  },
  "envoy.filters.http.custom_response": {
    ...itself(CustomResponseSchema),
    does: "replaces responses, chosen by their status, for example with error pages of your own",
    reason: unfinished,
    checks: bodyChecks,
    nested: [
      headerInput,
      "envoy.type.matcher.v3.HttpResponseHeaderMatchInput",
      "envoy.type.matcher.v3.HttpResponseStatusCodeClassMatchInput",
      "envoy.type.matcher.v3.HttpResponseStatusCodeMatchInput",
      "envoy.extensions.http.custom_response.local_response_policy.v3.LocalResponsePolicy",
    ],
  },
  "envoy.filters.http.decompressor": {
    ...itself(DecompressorSchema),
    does: "decompresses requests, responses or both",
    reason: "a small body may become a very large one",
    checks: bodyChecks,
    nested: compression("decompressor"),
  },
  "envoy.filters.http.fault": {
    ...itself(HTTPFaultSchema),
    isInOldChains: true,
    does: "delays or aborts a share of requests, to test how clients take it",
    reason: "a route may make the proxy hold many requests for long, and let clients ask for it",
  },
  "envoy.filters.http.grpc_http1_bridge": {
    ...itself(GrpcHttp1BridgeSchema),
    does: "lets clients that speak HTTP/1.1 make unary gRPC calls",
    reason: "changes only the form of calls",
  },
  "envoy.filters.http.grpc_http1_reverse_bridge": {
    ...itself(GrpcHttp1ReverseBridgeSchema),
    does: "lets gRPC clients call backends that speak plain HTTP",
    reason: "changes only the form of calls",
    checks: grpcChecks,
  },
  "envoy.filters.http.grpc_json_transcoder": {
    ...itself(GrpcJsonTranscoderSchema),
    does: "turns REST requests with JSON into gRPC calls, as google.api.http annotations say",
    reason: "holds whole messages, and the description of all services, in memory",
    checks: grpcChecks,
  },
  "envoy.filters.http.grpc_stats": {
    ...itself(GrpcStatsSchema),
    does: "counts gRPC calls and messages in Envoy's statistics",
    reason: "only counts",
    checks: grpcChecks,
  },
  "envoy.filters.http.grpc_web": {
    ...itself(GrpcWebSchema),
    does: "lets browsers call gRPC backends with gRPC-Web",
    reason: "changes only the form of calls",
  },
  "envoy.filters.http.header_mutation": {
    perRoute: HeaderMutationPerRouteSchema,
    prepare: prepareHeaderMutation,
    isInOldChains: true,
    does: "sets, adds and removes headers of requests and responses, and query parameters",
    reason: "changes headers and query parameters as a route may",
  },
  "envoy.filters.http.header_to_metadata": {
    ...itself(HeaderToMetadataSchema),
    isInOldChains: true,
    does: "copies headers and cookies to metadata, for access logs and other filters",
    reason: "writes metadata of its own request only",
    checks: headerToMetadataChecks,
  },
  "envoy.filters.http.health_check": {
    ...itself(HealthCheckSchema),
    does: "answers health checks of load balancers, with 503 while the proxy drains",
    reason: "a route could answer the health checks of load balancers",
    checks: bodyChecks,
  },
  "envoy.filters.http.ip_tagging": {
    ...itself(IPTaggingSchema),
    does: "tells the backend in a header to which of the named networks the client belongs",
    reason: "changes one header of its own requests",
    checks: metadataChecks,
  },
  "envoy.filters.http.json_to_metadata": {
    ...itself(JsonToMetadataSchema),
    does: "copies values of a JSON body to metadata, for access logs and other filters",
    reason: "a route may make the proxy hold large bodies in memory",
    checks: metadataChecks,
  },
  "envoy.filters.http.jwt_authn": {
    perRoute: JwtAuthenticationSchema,
    prepare: prepareJwt,
    does: "requires a valid JSON Web Token, and can tell the backend what it claims",
    reason: "can only refuse requests",
    checks: jwtChecks,
  },
  "envoy.filters.http.local_ratelimit": {
    ...itself(LocalRateLimitSchema),
    does: "answers 429 to requests beyond a number in a time",
    reason: "can only refuse requests",
    checks: rateLimitChecks,
  },
  "envoy.filters.http.rbac": {
    perRoute: RBACPerRouteSchema,
    prepare: (config) => {
      const { rbac } = fromBinary(RBACPerRouteSchema, config);
      if (rbac !== undefined) coverRbacPaths(rbac);
      return { typedConfig: packAny(RBACSchema, rbac ?? {}) };
    },
    isInOldChains: true,
    does: "allows or denies requests by client, path, header, address and more",
    reason: "can only refuse requests",
    checks: rbacChecks,
    nested: [
      "envoy.config.rbac.v3.Action",
      headerInput,
      "envoy.extensions.matching.common_inputs.network.v3.DestinationPortInput",
      "envoy.extensions.matching.common_inputs.network.v3.DirectSourceIPInput",
      "envoy.extensions.matching.common_inputs.network.v3.ServerNameInput",
      "envoy.extensions.matching.common_inputs.network.v3.SourceIPInput",
      "envoy.extensions.matching.common_inputs.ssl.v3.DnsSanInput",
      "envoy.extensions.matching.common_inputs.ssl.v3.SubjectInput",
      "envoy.extensions.matching.common_inputs.ssl.v3.UriSanInput",
    ],
  },
  "envoy.filters.http.set_filter_state": {
    ...itself(SetFilterStateSchema),
    does: "keeps a text with the request, for access logs and other filters",
    reason: "writes texts with names of its own, none that Envoy acts on",
    checks: metadataChecks,
  },
  "envoy.filters.http.set_metadata": {
    ...itself(SetMetadataSchema),
    does: "adds fixed metadata to requests, for access logs and other filters",
    reason: "writes metadata of its own request only",
    checks: metadataChecks,
  },
};

export const knownFilters: ReadonlyMap<string, KnownFilter> = new Map(
  Object.entries(table).map(([name, row]) => [name, { isInOldChains: false, checks: [], nested: [], ...row, name }]),
);

/** The filters that an HTTPFilter may use unless the mesh has its own allow-list. */
export const defaultFilters: readonly string[] = defaultExtensionFilters;
