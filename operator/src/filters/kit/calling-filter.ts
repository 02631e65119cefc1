// Defines Envoy's filters that call a server (`ext_authz`, `ext_proc`, `ratelimit`) for an HTTPFilter that has Envoy's
// own config as `typedConfig`.
//
// It has the same restrictions as the typed forms: we choose the cluster, and protect the headers of
// `fixed-headers.ts`. Users write the filter's main configuration, because the one for routes lacks most settings. A
// field that would lift a restriction is rejected, and not silently overwritten. `ratelimit` has no mutation rules, so
// scripts restore the headers after it. Its descriptors start with the HTTPFilter's name even at a tenant's own
// service, since we cannot know who else uses that service.
import { clone, create, type DescMessage, fromBinary, type MessageShape } from "@bufbuild/protobuf";
import { HeaderValueSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import {
  type HeaderMutationRules,
  HeaderMutationRulesSchema,
} from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import {
  type GrpcService,
  GrpcService_EnvoyGrpcSchema,
  GrpcServiceSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/grpc_service_pb";
import { memoize } from "../../core/lib/index.ts";
import type { ExtensionConfig, FilterServer, RequestFilter } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { checkEach, checkFormatString, checkHeaderIsMutable, type MessageCheck, type ReportField } from "./checks.ts";
import type { KnownFilter } from "./envoy-filter.ts";
import { type BuiltFilters, firstServerOf, type HeaderUse, type MetadataEntry } from "./filter.ts";
import { type ProtectedHeaders, protectedHeadersPattern } from "./fixed-headers.ts";
import { withDecodedConfig } from "./metadata.ts";
import type { FilterTraits } from "./traits.ts";

type CalloutFilterDefinition<Desc extends DescMessage> = Pick<
  KnownFilter,
  "name" | "does" | "traits" | "checks" | "refusals"
> & {
  readonly schema: Desc;
  /** Tells from the configuration, as JSON, whether the server speaks plain HTTP. By default it speaks gRPC. */
  readonly isHttp?: (typedConfig: object) => boolean;
  readonly setServer: (config: MessageShape<Desc>, server: FilterServer) => void;
  /** Builds Envoy's filters. `config` already names the server's cluster, and this function may change it. */
  readonly build: (config: MessageShape<Desc>, filter: RequestFilter) => BuiltFilters;
  /** The traits that one configuration has in addition to `traits`. */
  readonly traitsFor: (config: MessageShape<Desc>) => FilterTraits;
  readonly headersOf?: (config: MessageShape<Desc>) => HeaderUse;
  readonly setsMetadata?: (config: MessageShape<Desc>, entry: MetadataEntry) => boolean;
};

export function defineCalloutFilter<Desc extends DescMessage>(definition: CalloutFilterDefinition<Desc>): KnownFilter {
  const { name, does, schema, traits, checks, isHttp, setServer, build, traitsFor, headersOf } = definition;
  const cachedTraitsOf = memoize(
    (bytes: Uint8Array): FilterTraits => ({ ...traits, ...traitsFor(fromBinary(schema, bytes)) }),
  );
  function decodeWithServer(bytes: Uint8Array, server: FilterServer) {
    const config = fromBinary(schema, bytes);
    setServer(config, server);
    return config;
  }
  return {
    name,
    does,
    ...(definition.refusals && { refusals: definition.refusals }),
    reason: "sends requests' data to a server, with settings that the typed form does not have",
    traits,
    traitsFor: ({ value }) => cachedTraitsOf(value),
    perRoute: schema,
    nested: [],
    checks: [...serverChecks, ...checks],
    server: {
      transportOf: (typedConfig) => (isHttp?.(typedConfig) ? "http" : "grpc"),
      withStandIn: (bytes) => decodeWithServer(bytes, { cluster: "server", authority: "server" }),
    },
    prepare: (bytes) => ({ typedConfig: packAny<DescMessage>(schema, fromBinary(schema, bytes)) }),
    build: (filter) => build(decodeWithServer(filter.config.value, firstServerOf(filter)), filter),
    ...(headersOf && { headersOf: ({ value }: ExtensionConfig) => headersOf(fromBinary(schema, value)) }),
    ...(definition.setsMetadata && { setsMetadata: withDecodedConfig(schema, definition.setsMetadata) }),
    // `explain` uses the replays of the typed form for this filter.
    replays: {},
  };
}

/** Returns the user's gRPC service with the server's cluster filled in. An authority in it is kept. */
export function grpcServiceForServer({ cluster, authority }: FilterServer, configured?: GrpcService): GrpcService {
  const service = configured ? clone(GrpcServiceSchema, configured) : create(GrpcServiceSchema);
  const envoyGrpc = service.targetSpecifier.case === "envoyGrpc" ? service.targetSpecifier.value : undefined;
  const value = envoyGrpc ?? create(GrpcService_EnvoyGrpcSchema);
  value.clusterName = cluster;
  value.authority ||= authority;
  service.targetSpecifier = { case: "envoyGrpc", value };
  return service;
}

/**
 * Envoy's rules for header mutations that keep a server from changing the protected headers. They are combined with the
 * user's rules, which can only forbid more. The user's regular expression comes last, so that a flag in it, such as
 * `(?i)`, does not affect ours.
 */
export function mutationRulesFor(
  protectedHeaders: ProtectedHeaders,
  configured?: HeaderMutationRules,
): HeaderMutationRules {
  const regex = [protectedHeadersPattern(protectedHeaders), configured?.disallowExpression?.regex ?? []]
    .flat()
    .join("|");
  const { disallowAll, disallowSystem, disallowIsError } = configured ?? {};
  return create(HeaderMutationRulesSchema, {
    ...(disallowAll && { disallowAll }),
    ...(disallowSystem && { disallowSystem }),
    ...(disallowIsError && { disallowIsError }),
    disallowExpression: { regex },
  });
}

export const useBackendRefMessage = "is not supported: remove it, since spec.backendRef names the server";

/** Reports each field whose value is set, by its name in Envoy's API. */
export function rejectFields(
  report: ReportField,
  fields: Readonly<Record<string, unknown>>,
  message = "is not supported",
) {
  for (const [field, value] of Object.entries(fields)) if (value) report([field], message, "NotSupported");
}

const serverChecks: readonly MessageCheck[] = [
  checkEach(GrpcServiceSchema, ({ targetSpecifier, retryPolicy }, report) => {
    rejectFields(report, { google_grpc: targetSpecifier.case === "googleGrpc" }, useBackendRefMessage);
    rejectFields(report, { retry_policy: retryPolicy });
  }),
  checkEach(GrpcService_EnvoyGrpcSchema, ({ clusterName, retryPolicy }, report) => {
    rejectFields(report, { cluster_name: clusterName }, useBackendRefMessage);
    rejectFields(report, { retry_policy: retryPolicy });
  }),
  checkEach(HeaderMutationRulesSchema, ({ allowAllRouting, allowEnvoy, allowExpression }, report) => {
    const fields = { allow_all_routing: allowAllRouting, allow_envoy: allowEnvoy, allow_expression: allowExpression };
    rejectFields(
      report,
      fields,
      "is not supported: a server cannot change the headers that routes and guards depend on",
    );
  }),
  // Checks the headers of calls to the server. They must not select another method or path, or change where the request
  // ends.
  checkEach(HeaderValueSchema, ({ key, value, rawValue }, report) => {
    if (/^x-envoy-/i.test(key)) report(["key"], "may not be one of Envoy's own headers", "NotSupported");
    else checkHeaderIsMutable(key, ["key"], report);
    rejectFields(report, { raw_value: rawValue.length });
    checkFormatString(value, ["value"], report);
  }),
];
