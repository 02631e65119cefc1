import { fromBinary } from "@bufbuild/protobuf";
import { CorsPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/cors/v3/cors_pb";
import {
  type FilterReplay,
  headerOf,
  localResponseEffect,
  matchesString,
  possibleResponseEffect,
  unpack,
} from "../../core/replay/index.ts";
import { checkEach, checkHeaderValues, envoyFilter } from "../kit/index.ts";

const replay: FilterReplay = (config, request) => {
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
  if (policy.filterEnabled !== undefined)
    return possibleResponseEffect(200, "it is enabled for this preflight", "share");
  return localResponseEffect(
    200,
    "cors_response",
    `answers the preflight: ${verdict}${isAllowed && policy.allowMethods ? ` for ${policy.allowMethods}` : ""}`,
  );
};

export const anyOriginWarning =
  "any origin is allowed with credentials, so every site can read the responses of a user who visits it; list the origins that you trust, or drop allowCredentials";

/** Envoy allows all origins if a matcher accepts `*`. Any page can get the origin `null` from a sandboxed frame. */
const foreignOrigins = ["*", "null", "https://stranger.invalid", "http://stranger.invalid"];

export const cors = envoyFilter({
  name: "envoy.filters.http.cors",
  does: "answers CORS preflights and adds CORS headers, also for GRPCRoutes and Services",
  reason: "does what the filter CORS of an HTTPRoute does",
  byDefault: true,
  traits: { isInstant: true, changesMessages: true, isCors: true },
  perRoute: CorsPolicySchema,
  checks: [
    checkEach(CorsPolicySchema, ({ allowMethods, allowHeaders, exposeHeaders, maxAge }, report) =>
      checkHeaderValues(
        { allow_methods: allowMethods, allow_headers: allowHeaders, expose_headers: exposeHeaders, max_age: maxAge },
        report,
      ),
    ),
  ],
  opaqueWarningsOf: ({ value }) => {
    const { allowCredentials, allowOriginStringMatch: allowed } = fromBinary(CorsPolicySchema, value);
    return allowCredentials && foreignOrigins.some((origin) => allowed.some((each) => matchesString(each, origin)))
      ? [{ rule: "any-origin", message: anyOriginWarning }]
      : [];
  },
  replay,
});
