import { BodySizeLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/body_size_limit/v3/body_size_limit_pb";
import { CorsPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/cors/v3/cors_pb";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import { HealthCheckSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/health_check/v3/health_check_pb";
import { IPTaggingSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ip_tagging/v3/ip_tagging_pb";
import { LocalRateLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import { ConfigSchema as HeaderToMetadataSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { ConfigSchema as SetFilterStateSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_filter_state/v3/set_filter_state_pb";
import type { FractionalPercent } from "@gatewright/crd-types/proto/envoy/type/v3/percent_pb";
import { replayApiKeyAuth, replayBasicAuth, replayExternalAuth, replayJwt } from "./authentication.ts";
import { answers, type Effect, type FilterReplay, mayAnswer } from "./effect.ts";
import { formatterOf } from "./headers.ts";
import { unpack } from "./known-fields.ts";
import { every, matchesHeader, matchesString } from "./matchers.ts";
import { replayMutation, replayQueryMutation } from "./mutation.ts";
import { replayRbac } from "./rbac.ts";
import { headerOf, linesOf, type Request, unknownValue } from "./request.ts";
import { replayAuthScheme, replayErrorPages, replayForwardAuth } from "./scripts.ts";

/** From 0 to 1. */
export const fractionOf = ({ numerator, denominator }: FractionalPercent): number =>
  Math.min(1, numerator / 100 ** (denominator + 1));

export const formatPercent = (fraction: number): string => `${Number((fraction * 100).toFixed(4))}%`;

const cors: FilterReplay = (config, request) => {
  const policy = unpack(CorsPolicySchema, config);
  const origin = headerOf(request, "origin");
  if (origin === "") return { text: "nothing to do without an origin header" };
  const isAllowed = policy.allowOriginStringMatch.some(
    (matcher) => matchesString(matcher, "*") || matchesString(matcher, origin),
  );
  const verdict = `origin ${origin} is ${isAllowed ? "" : "not "}allowed`;
  const isPreflight = request.method === "OPTIONS" && headerOf(request, "access-control-request-method") !== "";
  if (!isPreflight || (!isAllowed && policy.forwardNotMatchingPreflights !== false))
    return { text: `${verdict}, so it adds ${isAllowed ? "" : "no "}CORS headers to the response` };
  if (policy.filterEnabled !== undefined) return mayAnswer(200, "it is enabled for this preflight", "share");
  return answers(
    200,
    "cors_response",
    `answers the preflight: ${verdict}${isAllowed && policy.allowMethods ? ` for ${policy.allowMethods}` : ""}`,
  );
};

const matchesAll = (headers: readonly Parameters<typeof matchesHeader>[0][], request: Request) =>
  every(headers.map((matcher) => matchesHeader(matcher, linesOf(request, matcher.name.toLowerCase()))));

const fault: FilterReplay = (config, request) => {
  const { abort, headers, upstreamCluster, downstreamNodes, maxActiveFaults } = unpack(HTTPFaultSchema, config);
  const applies = matchesAll(headers, request);
  if (abort === undefined || applies === false) return {};
  if (abort.errorType.case !== "httpStatus")
    return { branches: [{ on: "filter", text: "an error, if it aborts the request" }] };
  const fraction = abort.percentage === undefined ? 0 : fractionOf(abort.percentage);
  const isUnconditional =
    applies && upstreamCluster === "" && downstreamNodes.length === 0 && maxActiveFaults === undefined;
  return fraction === 1 && isUnconditional
    ? answers(abort.errorType.value, "fault_filter_abort", "answers the request")
    : mayAnswer(abort.errorType.value, `the request is among the ${formatPercent(fraction)} that it aborts`, "share");
};

const setFilterState: FilterReplay = (config, request) => {
  for (const { key, value } of unpack(SetFilterStateSchema, config).onRequestHeaders) {
    const format = value.value?.format;
    const text = format?.case === "textFormatSource" ? format.value.specifier.value : undefined;
    if (typeof text === "string") request.filterState.set(key.value ?? "", formatterOf(request)(text) ?? unknownValue);
  }
  return {};
};

const headerToMetadata: FilterReplay = (config, request) => {
  for (const { header, remove } of unpack(HeaderToMetadataSchema, config).requestRules)
    if (remove) request.headers.delete(header.toLowerCase());
  return {};
};

const ipTagging: FilterReplay = (config, request) => {
  request.unsettled.add(unpack(IPTaggingSchema, config).ipTagHeader?.header.toLowerCase() ?? "x-envoy-ip-tags");
  return {};
};

const healthCheck: FilterReplay = (config, request) =>
  matchesAll(unpack(HealthCheckSchema, config).headers, request) === false
    ? {}
    : { branches: [{ on: "filter", text: "200 or 503, if it answers the request as a health check" }] };

const program: FilterReplay = (_, request) => {
  request.unsettled.add("*");
  return {
    text: "runs a program; the following holds if it passes the request on unchanged",
    branches: [{ on: "program", text: "anything else, if the program changes or answers the request" }],
  };
};

const bridge: FilterReplay = () => ({
  branches: [{ on: "filter", text: "another method, path and content type, or an error, if it converts the request" }],
});

const limitsBody = ({ method, headers }: Request, condition: string): Effect =>
  ["GET", "HEAD"].includes(method) && !headers.has("content-length") ? {} : mayAnswer(413, condition);

const passes: FilterReplay = () => ({});

/** By the package of a filter's configuration, below `envoy.extensions.filters.http`, or by the name of our script. */
export const filterReplays: ReadonlyMap<string, FilterReplay> = new Map(
  Object.entries<FilterReplay>({
    api_key_auth: replayApiKeyAuth,
    auth_scheme: replayAuthScheme,
    bandwidth_limit: passes,
    basic_auth: replayBasicAuth,
    body_size_limit: (config, request) =>
      limitsBody(request, `the body has more than ${unpack(BodySizeLimitSchema, config).maxRequestBytes} bytes`),
    buffer: (_, request) => limitsBody(request, "the body is too large"),
    cdn_loop: (_, { headers }) => {
      const isMarked = headers.has("cdn-loop");
      headers.set("cdn-loop", [undefined]);
      return isMarked ? mayAnswer(502, "cdn-loop shows a loop") : {};
    },
    compressor: passes,
    connect_grpc_bridge: bridge,
    cors,
    csrf: (_, { method }) =>
      ["POST", "PUT", "DELETE", "PATCH"].includes(method)
        ? mayAnswer(403, "the origin is missing or another site")
        : {},
    custom_response: () => ({ branches: [{ on: "filter", text: "a custom response, if its matcher selects one" }] }),
    decompressor: passes,
    dynamic_modules: program,
    error_page_body: passes,
    error_pages: replayErrorPages,
    ext_authz: replayExternalAuth,
    fault,
    forward_auth: replayForwardAuth,
    grpc_http1_bridge: bridge,
    grpc_http1_reverse_bridge: bridge,
    grpc_json_transcoder: bridge,
    grpc_stats: passes,
    grpc_web: (config, request, isSecret) =>
      headerOf(request, "content-type").startsWith("application/grpc-web") ? bridge(config, request, isSecret) : {},
    header_mutation: replayMutation,
    header_to_metadata: headerToMetadata,
    health_check: healthCheck,
    hop_headers: passes,
    ip_tagging: ipTagging,
    json_to_metadata: passes,
    jwt_authn: replayJwt,
    local_ratelimit: (config) =>
      mayAnswer(unpack(LocalRateLimitSchema, config).status?.code ?? 429, "the limit is reached"),
    lua: program,
    query_credentials: passes,
    query_mutation: replayQueryMutation,
    rbac: replayRbac,
    set_filter_state: setFilterState,
    set_metadata: passes,
    stateful_session: () => ({ text: "keeps a session on its endpoint" }),
    unknown_length: passes,
    wasm: program,
  }),
);
