// Checks and builds `ext_authz` in the opaque form, in which an HTTPFilter has Envoy's own config as `typedConfig`.
import { create } from "@bufbuild/protobuf";
import { ApiVersion } from "@gatewright/crd-types/proto/envoy/config/core/v3/config_source_pb";
import { HttpUriSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/http_uri_pb";
import {
  AuthorizationRequestSchema,
  type ExtAuthz,
  ExtAuthzSchema,
  type HttpService,
  HttpServiceSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_authz/v3/ext_authz_pb";
import { ListStringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import type { FilterServer, RequestFilter } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import {
  authorizationNamespace,
  buildBodySizeLimit,
  type BuiltFilters,
  checkEach,
  checkHeaderIsMutable,
  defineCalloutFilter,
  grpcServiceForServer,
  headerVariantsPattern,
  mutationRulesFor,
  protectedHeadersOf,
  rejectFields,
  removeForgedHeaders,
  type ReportField,
  reroutingUnsupportedMessage,
  useBackendRefMessage,
} from "../kit/index.ts";
import {
  authTimeout,
  buildHeaderVariantCleanup,
  buildUnverifiedHeaderRemoval,
  exactHeaderNameMatchers,
} from "./shared.ts";

const name = "envoy.filters.http.ext_authz";

export const extAuthz = defineCalloutFilter({
  name,
  refusals: /^ext_authz_/,
  does: "asks an HTTP or gRPC server whether a request may pass",
  schema: ExtAuthzSchema,
  traits: { isGuard: true, authenticates: true, changesAnyHeader: true },
  traitsFor: ({ withRequestBody }) => (withRequestBody ? { readsBody: true } : {}),
  isHttp: (config) => ["httpService", "http_service"].some((field) => Reflect.get(config, field)),
  setServer,
  build,
  setsMetadata: (_, { namespace }) => namespace === authorizationNamespace,
  headersOf: (config) => ({
    writes: copiedHeadersOf(config),
    ...(config.services.case !== "httpService" && { writesUnnamed: true }),
    reads: () => true,
  }),
  checks: [
    checkEach(ExtAuthzSchema, checkFields),
    checkEach(HttpServiceSchema, checkHttpService),
    checkEach(HttpUriSchema, ({ uri, httpUpstreamType }, report) =>
      rejectFields(report, { uri, cluster: httpUpstreamType.case }, useBackendRefMessage),
    ),
    checkEach(AuthorizationRequestSchema, ({ allowedHeaders }, report) =>
      rejectFields(report, { allowed_headers: allowedHeaders }, "is deprecated; use allowedHeaders of the filter"),
    ),
  ],
});

function setServer(config: ExtAuthz, server: FilterServer): void {
  const { services } = config;
  if (services.case === "httpService")
    services.value.serverUri = create(HttpUriSchema, {
      uri: `http://${server.authority}`,
      httpUpstreamType: { case: "cluster", value: server.cluster },
      timeout: services.value.serverUri?.timeout ?? authTimeout,
    });
  else config.services = { case: "grpcService", value: grpcServiceForServer(server, services.value) };
}

const authorizationResponseOf = ({ services }: ExtAuthz) =>
  services.case === "httpService" ? services.value.authorizationResponse : undefined;

const copiedHeadersOf = (config: ExtAuthz): readonly string[] =>
  (authorizationResponseOf(config)?.allowedUpstreamHeaders?.patterns ?? []).flatMap(({ matchPattern }) =>
    matchPattern.case === "exact" ? matchPattern.value.toLowerCase() : [],
  );

function build(config: ExtAuthz, { guardedHeaders = [] }: RequestFilter): BuiltFilters {
  const copiedHeaders = copiedHeadersOf(config);
  const otherGuarded = guardedHeaders.filter(
    (header) => !copiedHeaders.map(headerVariantsPattern).includes(headerVariantsPattern(header)),
  );
  const protectedHeaders = protectedHeadersOf({ guardedHeaders: otherGuarded });
  // The server may normally change no header with a protected prefix, such as `x-forwarded-`. A prefix loses that
  // protection if the server is meant to set such a header, for example `x-forwarded-user`.
  const prefixes = protectedHeaders.prefixes.filter(
    (prefix) => !copiedHeaders.some((header) => header.startsWith(prefix)),
  );
  config.decoderHeaderMutationRules = mutationRulesFor(
    { ...protectedHeaders, prefixes },
    config.decoderHeaderMutationRules,
  );
  config.validateMutations = true;
  config.transportApiVersion = ApiVersion.V3;
  const response = authorizationResponseOf(config);
  if (response && copiedHeaders.length > 0) {
    const patterns = [
      ...(response.dynamicMetadataFromHeaders?.patterns ?? []),
      ...exactHeaderNameMatchers(["connection"]).patterns,
    ];
    response.dynamicMetadataFromHeaders = create(ListStringMatcherSchema, { patterns });
  }
  const { withRequestBody: body, ...withoutBody } = config;
  const pack = (filterConfig: ExtAuthz) => ({ name, typedConfig: packAny(ExtAuthzSchema, filterConfig) });
  // As in `index.ts`, `buildBodySizeLimit` enforces the limit, and `ext_authz` gets a buffer of twice that size.
  const limits = body && !body.allowPartialMessage ? [buildBodySizeLimit(body.maxRequestBytes)] : [];
  if (body && limits.length > 0) body.maxRequestBytes = Math.min(2 * body.maxRequestBytes, 2 ** 32 - 1);
  return {
    before: removeForgedHeaders({ sets: copiedHeaders, reads: [] }),
    filters: [...limits, pack(config)],
    ...(body && { forUpgrades: [pack(withoutBody)] }),
    after:
      config.services.case === "httpService"
        ? buildUnverifiedHeaderRemoval(copiedHeaders)
        : [buildHeaderVariantCleanup()],
  };
}

function checkFields(config: ExtAuthz, report: ReportField): void {
  const { clearRouteCache, clearRouteCacheHeaders, bootstrapMetadataLabelsKey, transportApiVersion } = config;
  const rerouting = { clear_route_cache: clearRouteCache, clear_route_cache_headers: clearRouteCacheHeaders.length };
  rejectFields(report, rerouting, reroutingUnsupportedMessage);
  rejectFields(report, { bootstrap_metadata_labels_key: bootstrapMetadataLabelsKey });
  rejectFields(report, { transport_api_version: transportApiVersion === ApiVersion.V2 }, "must be V3");
}

function checkHttpService(service: HttpService, report: ReportField): void {
  const { pathPrefix, pathOverride, retryPolicy, authorizationResponse } = service;
  rejectFields(report, { retry_policy: retryPolicy });
  rejectFields(report, { path_override: pathPrefix && pathOverride }, "cannot be given together with pathPrefix");
  for (const [field, path] of Object.entries({ path_prefix: pathPrefix, path_override: pathOverride }))
    if (!/^(?:\/[!-~]*)?$/.test(path)) report([field], "must be a path that starts with /", "InvalidValue");
  for (const [index, { matchPattern }] of (authorizationResponse?.allowedUpstreamHeaders?.patterns ?? []).entries()) {
    const at = ["authorization_response", "allowed_upstream_headers", "patterns", index];
    if (matchPattern.case !== "exact")
      report(at, "must be exact, so that a client's header of that name can be removed", "NotSupported");
    else
      checkHeaderIsMutable(matchPattern.value, [], (_, message, reason) => report([...at, "exact"], message, reason));
  }
}
