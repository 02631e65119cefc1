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
  type BuiltFilters,
  callingFilter,
  checkChangeable,
  checkEach,
  fixedHeadersOf,
  grpcServiceAt,
  limitBody,
  mutationRulesFor,
  namesServer,
  otherRoute,
  rejectFields,
  removeForgedHeaders,
  type ReportField,
  spellingsOf,
} from "../kit/index.ts";
import { authTimeout, exactNames, removeOtherSpellingsOfAny, removeUnverified } from "./shared.ts";

const name = "envoy.filters.http.ext_authz";

export const extAuthz = callingFilter({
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
      rejectFields(report, { uri, cluster: httpUpstreamType.case }, namesServer),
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
  else config.services = { case: "grpcService", value: grpcServiceAt(server, services.value) };
}

const responseOf = ({ services }: ExtAuthz) =>
  services.case === "httpService" ? services.value.authorizationResponse : undefined;

const copiedHeadersOf = (config: ExtAuthz): readonly string[] =>
  (responseOf(config)?.allowedUpstreamHeaders?.patterns ?? []).flatMap(({ matchPattern }) =>
    matchPattern.case === "exact" ? matchPattern.value.toLowerCase() : [],
  );

function build(config: ExtAuthz, { guardedHeaders = [] }: RequestFilter): BuiltFilters {
  const copied = copiedHeadersOf(config);
  const otherGuarded = guardedHeaders.filter((header) => !copied.map(spellingsOf).includes(spellingsOf(header)));
  const fixed = fixedHeadersOf({ guardedHeaders: otherGuarded });
  // The server may normally change no header with a protected prefix, such as `x-forwarded-`. A prefix loses that
  // protection if the server is meant to set such a header, for example `x-forwarded-user`.
  const prefixes = fixed.prefixes.filter((prefix) => !copied.some((header) => header.startsWith(prefix)));
  config.decoderHeaderMutationRules = mutationRulesFor({ ...fixed, prefixes }, config.decoderHeaderMutationRules);
  config.validateMutations = true;
  config.transportApiVersion = ApiVersion.V3;
  const response = responseOf(config);
  if (response && copied.length > 0) {
    const patterns = [...(response.dynamicMetadataFromHeaders?.patterns ?? []), ...exactNames(["connection"]).patterns];
    response.dynamicMetadataFromHeaders = create(ListStringMatcherSchema, { patterns });
  }
  const { withRequestBody: body, ...withoutBody } = config;
  const pack = (stated: ExtAuthz) => ({ name, typedConfig: packAny(ExtAuthzSchema, stated) });
  // As in `index.ts`, `limitBody` enforces the limit, and `ext_authz` gets a buffer of twice that size.
  const limits = body && !body.allowPartialMessage ? [limitBody(body.maxRequestBytes)] : [];
  if (body && limits.length > 0) body.maxRequestBytes = Math.min(2 * body.maxRequestBytes, 2 ** 32 - 1);
  return {
    before: removeForgedHeaders({ sets: copied, reads: [] }),
    filters: [...limits, pack(config)],
    ...(body && { forUpgrades: [pack(withoutBody)] }),
    after: config.services.case === "httpService" ? removeUnverified(copied) : [removeOtherSpellingsOfAny()],
  };
}

function checkFields(config: ExtAuthz, report: ReportField): void {
  const { clearRouteCache, clearRouteCacheHeaders, bootstrapMetadataLabelsKey, transportApiVersion } = config;
  const rerouting = { clear_route_cache: clearRouteCache, clear_route_cache_headers: clearRouteCacheHeaders.length };
  rejectFields(report, rerouting, otherRoute);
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
    else checkChangeable(matchPattern.value, [], (_, message, reason) => report([...at, "exact"], message, reason));
  }
}
