import { fromBinary } from "@bufbuild/protobuf";
import type { Any } from "@bufbuild/protobuf/wkt";
import { CorsPolicySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/cors/v3/cors_pb";
import type { StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import type { CorsPolicy, RequestFilter } from "../../core/ir/index.ts";
import { escapeRegex } from "../../core/regex/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { buildResponseHeaderMutation, isEnvoyFilter, removeHeader, traitsOf } from "../../filters/index.ts";
import { corsFilter } from "../filters/names.ts";
import { type Init, packAny } from "../../core/proto/index.ts";

/**
 * A route's CORS policy for Envoy. If credentials are allowed, Envoy echoes the requested methods and headers for `*`,
 * as Gateway API requires. It always echoes the origin.
 */
export function corsConfig(policy: CorsPolicy): Any {
  return packAny(CorsPolicySchema, {
    allowOriginStringMatch: policy.allowOrigins.map(originMatch),
    allowMethods: policy.allowMethods.join(","),
    allowHeaders: policy.allowHeaders.join(","),
    exposeHeaders: exposedHeaders(policy).join(","),
    maxAge: String(policy.maxAgeSeconds),
    ...(policy.allowCredentials ? { allowCredentials: true } : {}),
    // A preflight that is not allowed gets its response here, without the headers that would allow it; the backend
    // never sees it.
    forwardNotMatchingPreflights: false,
  });
}

/**
 * Tells caches that responses depend on the request's origin, which Envoy does not do itself.
 * https://fetch.spec.whatwg.org/#cors-protocol-and-http-caches
 */
export const varyByOrigin = { header: { key: "vary", value: "Origin" } };

export const variesByOrigin = (filter: RequestFilter): boolean => traitsOf(filter).isCors === true;

const decodeCorsPolicy = memoize((bytes: Uint8Array) => fromBinary(CorsPolicySchema, bytes));

/** Whether a filter is a CORS policy that does not allow credentials. */
export function forbidsCredentials(filter: RequestFilter): boolean {
  if (!isEnvoyFilter(filter) || filter.filter !== corsFilter) return false;
  const { allowCredentials, filterEnabled } = decodeCorsPolicy(filter.config.value);
  return allowCredentials !== true && filterEnabled?.defaultValue?.numerator !== 0;
}

/**
 * The header that allows credentials. Envoy echoes an allowed origin, so if a backend also sent this header, that
 * origin could read responses with the user's cookies.
 */
export const credentialsHeader = "access-control-allow-credentials";

/**
 * Removes the CORS header for credentials from responses. It must be a filter, because a route removes no headers from
 * a response that a filter takes from its server, such as a denial.
 */
export const removeCredentialsHeader = buildResponseHeaderMutation(removeHeader(credentialsHeader));

/**
 * The headers that CORS exposes. With credentials, `*` would mean a header of that name, so the Gateway API requires
 * omitting it.
 */
export const exposedHeaders = ({ allowCredentials, exposeHeaders }: CorsPolicy): readonly string[] =>
  allowCredentials ? exposeHeaders.filter((name) => name !== "*") : exposeHeaders;

/**
 * Whether Envoy echoes the requested headers, as it does for `*` if credentials are allowed. If none were requested it
 * sends an empty header, which the Gateway API requires to be omitted.
 */
export const echoesHeaders = ({ allowCredentials, allowHeaders }: CorsPolicy): boolean =>
  allowCredentials && allowHeaders.includes("*");

/**
 * The matcher for an allowed origin. `*` in a host stands for any number of labels. An origin without a port has the
 * default one of its scheme.
 */
export function originMatch(origin: string): Init<typeof StringMatcherSchema> {
  if (origin === "*") return { matchPattern: { case: "safeRegex", value: { regex: ".*" } } };
  // Browsers do not name the default port.
  const browserOrigin = origin.replace(/^(http:.*):80$|^(https:.*):443$/, "$1$2");
  if (!browserOrigin.includes("*")) return { matchPattern: { case: "exact", value: browserOrigin }, ignoreCase: true };
  const pattern = browserOrigin.split("*").map(escapeRegex).join("[^/:]+");
  return { matchPattern: { case: "safeRegex", value: { regex: `(?i)${pattern}` } } };
}
