// Builds Envoy's access log filters, which select the requests that a log records.
import {
  type AccessLogFilterSchema,
  ComparisonFilter_Op,
  GrpcStatusFilter_Status,
} from "@gatewright/crd-types/proto/envoy/config/accesslog/v3/accesslog_pb";
import { ExpressionFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/access_loggers/filters/cel/v3/cel_pb";
import type { HeaderMatcherSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { AccessLog } from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { regexHeaderMatcher, savedCookiesHeader } from "../../filters/index.ts";
import { typedFilter } from "../typed-config.ts";

export type LogFilter = Init<typeof AccessLogFilterSchema>;

const atLeast = (defaultValue: number) => ({ comparison: { op: ComparisonFilter_Op.GE, value: { defaultValue } } });

export const statusAtLeast = (status: number): LogFilter => ({
  filterSpecifier: { case: "statusCodeFilter", value: atLeast(status) },
});

const headerFilter = (header: Init<typeof HeaderMatcherSchema>): LogFilter => ({
  filterSpecifier: { case: "headerFilter", value: { header } },
});

export const headerLogFilter = (name: string, how: "prefix" | "contains", value: string): LogFilter =>
  headerFilter({ name, headerMatchSpecifier: { case: "stringMatch", value: { matchPattern: { case: how, value } } } });

/** Matches if a regular expression does or does not match the whole header. A missing one counts as empty. */
export const headerPatternFilter = (name: string, regex: string, isMatch: boolean): LogFilter =>
  headerFilter({ ...regexHeaderMatcher(name, regex), invertMatch: !isMatch, treatMissingHeaderAsEmpty: true });

/** Matches if an expression in CEL is true. One that fails does not match. */
export const celLogFilter = (expression: string, celConfig?: { enableStringConversion: boolean }): LogFilter => ({
  filterSpecifier: {
    case: "extensionFilter",
    value: typedFilter(
      "envoy.access_loggers.extension_filters.cel",
      packAny(ExpressionFilterSchema, { expression, celConfig }),
    ),
  },
});

/** Envoy's combinations need two filters or more. */
const combineFilters =
  (how: "andFilter" | "orFilter") =>
  (filters: LogFilter[]): LogFilter =>
    (filters.length === 1 ? filters[0] : undefined) ?? { filterSpecifier: { case: how, value: { filters } } };

export const allLogFilters: (filters: LogFilter[]) => LogFilter = combineFilters("andFilter");
export const anyLogFilter: (filters: LogFilter[]) => LogFilter = combineFilters("orFilter");

/** Without `flags`, any flag matches. */
const responseFlagFilter = (...flags: string[]): LogFilter => ({
  filterSpecifier: { case: "responseFlagFilter", value: { flags } },
});

/**
 * Matches failed gRPC calls. It tests the content type, because Envoy infers a gRPC status for other requests too, such
 * as UNKNOWN for 200.
 */
const failedCall = allLogFilters([
  headerLogFilter("content-type", "prefix", "application/grpc"),
  { filterSpecifier: { case: "grpcStatusFilter", value: { statuses: [GrpcStatusFilter_Status.OK], exclude: true } } },
]);

/**
 * Matches the responses that began with a good status, and that a timeout or the backend then cut off. The cheap test
 * comes first.
 */
export const truncatedResponseFilter: LogFilter = allLogFilters([
  responseFlagFilter("UT", "UMSDR", "SI", "UC", "UR", "LR", "UPE", "OM"),
  celLogFilter("response.code >= 200 && response.code < 400 && !('grpc-status' in response.headers)"),
]);

/**
 * Matches the connections whose TLS handshake failed, or that no filter chain took. Envoy reports the socket's errors,
 * such as a reset, in the same way as those of TLS, and also long after the handshake.
 */
export const failedHandshakeFilter: LogFilter = anyLogFilter([
  responseFlagFilter("NR"),
  celLogFilter(
    "connection.transport_failure_reason != '' && !connection.transport_failure_reason.contains('system library')",
  ),
]);

export const headerPresenceFilter = (name: string, isPresent: boolean): LogFilter =>
  headerFilter({ name, headerMatchSpecifier: { case: "presentMatch", value: isPresent } });

/**
 * Matches the requests that Envoy may have refused with 400 or 503 before it had accepted their method and host, or else
 * all others. A gRPC call gets 200 then, but Envoy infers a gRPC status for each request.
 */
export const maybeMalformedFilter = (isMatch: boolean): LogFilter => ({
  filterSpecifier: {
    case: "grpcStatusFilter",
    value: { statuses: [GrpcStatusFilter_Status.INTERNAL, GrpcStatusFilter_Status.UNAVAILABLE], exclude: !isMatch },
  },
});

const below400: LogFilter = {
  filterSpecifier: {
    case: "statusCodeFilter",
    value: { comparison: { op: ComparisonFilter_Op.LE, value: { defaultValue: 399 } } },
  },
};

/**
 * Matches all requests that `oauth2` has refused. The status alone would not tell, since gRPC gets 200 and filters can
 * change it. But such a request still has the header that is set before `oauth2` and removed after it.
 */
export const maybeOauthRefusalFilter: LogFilter = anyLogFilter([
  statusAtLeast(400),
  headerPresenceFilter(savedCookiesHeader, true),
]);

/** Matches all other requests. */
export const notOauthRefusalFilter: LogFilter = allLogFilters([
  below400,
  headerPresenceFilter(savedCookiesHeader, false),
]);

/** The threshold is capped, because Envoy's field has 32 bits. */
const slowerThan = (ms: number): LogFilter => ({
  filterSpecifier: { case: "durationFilter", value: atLeast(Math.min(ms, 2 ** 32 - 1)) },
});

/** By default Envoy would sample by the request's ID, with which a client could stay out of the log. */
const samplingFilter = (numerator: number): LogFilter => ({
  filterSpecifier: {
    case: "runtimeFilter",
    value: { runtimeKey: "gatewright.log_sample", percentSampled: { numerator }, useIndependentRandomness: true },
  },
});

const routeNamePrefixCel = (prefixes: readonly string[]): string =>
  prefixes.map((prefix) => `xds.route_name.startsWith(${JSON.stringify(prefix)})`).join(" || ");

/** Undefined if the log has all requests. */
export function buildLogFilter({ only = {}, exceptRoutes }: AccessLog): LogFilter | undefined {
  const { errors, slowerThanMs, percent, routes } = only;
  const selectors = [
    ...(errors ? [statusAtLeast(400), responseFlagFilter(), failedCall] : []),
    ...(slowerThanMs === undefined ? [] : [slowerThan(slowerThanMs)]),
    ...(percent === undefined ? [] : [samplingFilter(percent)]),
    ...(routes ? [celLogFilter(routeNamePrefixCel(routes))] : []),
  ];
  const conditions = [
    ...(selectors.length > 0 ? [anyLogFilter(selectors)] : []),
    ...(exceptRoutes ? [celLogFilter(`!has(xds.route_name) || !(${routeNamePrefixCel(exceptRoutes)})`)] : []),
  ];
  return conditions.length === 0 ? undefined : allLogFilters(conditions);
}
