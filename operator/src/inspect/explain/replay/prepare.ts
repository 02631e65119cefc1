// Simulates, for `explain`, what the HTTP connection manager does with a request before any filter or route sees it.
// https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_conn_man/header_sanitizing
import { isIP } from "node:net";
import { HttpProtocolOptions_HeadersWithUnderscoresAction as Underscores } from "@gatewright/crd-types/proto/envoy/config/core/v3/protocol_pb";
import {
  HttpConnectionManager_PathWithEscapedSlashesAction as EscapedSlashes,
  type HttpConnectionManager,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/early_header_mutation/header_mutation/v3/header_mutation_pb";
import { XffConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/original_ip_detection/xff/v3/xff_pb";
import {
  decoratedAddressPattern,
  firstEntryPattern,
  lastEntryPattern,
  lastEntryWithPortPattern,
  missingAddress,
  traceparentMutationName,
  unreadableAddressFilterName,
} from "../../../xds/index.ts";
import type { LocalResponse } from "../explanation.ts";
import {
  addHeader,
  CannotSay,
  compareHeaders,
  describeChanges,
  type Formatter,
  formatterOf,
  headerOf,
  isGrpc,
  isInRanges,
  matchesString,
  mutateHeaders,
  type ReplayEvent,
  type ReplayRequest,
  splitPath,
  unpack,
  withoutPort,
} from "../../../core/replay/index.ts";
import { withoutDotSegments } from "../target.ts";

/** The methods that Envoy always accepts. Whether it accepts others depends on the version of HTTP. */
const standardMethods = new Set(
  "GET HEAD POST PUT DELETE OPTIONS TRACE PATCH COPY LOCK MKCOL MOVE PROPFIND PROPPATCH PURGE REPORT SEARCH UNLOCK".split(
    " ",
  ),
);

/** Changes the request in place. Returns a local reply if the request ends before routing. */
export function prepareRequest(
  manager: HttpConnectionManager,
  request: ReplayRequest,
  events: ReplayEvent[],
): LocalResponse | undefined {
  if (request.method === "CONNECT") throw new CannotSay("the method CONNECT");
  if (!standardMethods.has(request.method) && !manager.httpProtocolOptions?.allowCustomMethods)
    throw new CannotSay(`the method ${request.method} without clients.customMethods: Allow`);
  if (!/^(\[[\da-f:.]+\]|[\w.-]{1,255})(:\d{1,5})?$/i.test(request.authority))
    throw new CannotSay("a malformed Host header");
  const originalPath = request.path;
  const originalHeaders = new Map(request.headers);
  const response = checkHeaderLimits(manager, request) ?? applyPathSettings(manager, request);
  if (response !== undefined) return response;
  if (request.path !== originalPath)
    events.push({ label: "cleaned", text: `${originalPath} becomes ${request.path} before routing` });
  if (manager.stripPortMode.value) request.authority = withoutPort(request.authority);
  if (manager.stripTrailingHostDot) request.authority = request.authority.replace(/\.(?=(:\d+)?$)/, "");

  for (const { name, typedConfig } of manager.earlyHeaderMutationExtensions)
    if (name !== traceparentMutationName)
      mutateHeaders(request.headers, unpack(HeaderMutationSchema, typedConfig).mutations, earlyFormatterOf(request));
    // Our mutation `traceparentMutationName` sets the sampling flag of `traceparent` at random, so the value is
    // unknown.
    else if (request.headers.has("traceparent")) request.headers.set("traceparent", [undefined]);
  ignoreUpgrades(manager, request);
  sanitizeHeaders(manager, request);
  const client = detectClientAddress(manager, request);
  if (client === "unreadable") {
    events.push({
      label: "arrival",
      text: "the request has no client address in the header where the trusted proxies must put it",
    });
    return { status: 403, details: "rbac_access_denied_matched_policy" };
  }
  request.client = client;
  setForwardingHeaders(manager, request);
  events.push({ label: "arrival", text: `Envoy ${describeChanges(compareHeaders(originalHeaders, request.headers))}` });
  return undefined;
}

/** Evaluates the format strings of early header mutations, including our expressions for `x-forwarded-for`. */
const earlyFormatterOf =
  (request: ReplayRequest): Formatter =>
  (format) => {
    const list = headerOf(request, /request\.headers\["([\w-]+)"\]/.exec(format)?.[1] ?? "");
    if (format.includes(decoratedAddressPattern))
      return list.replace(new RegExp(decoratedAddressPattern), "$1$2$3$4$5");
    const last = [lastEntryWithPortPattern, lastEntryPattern].find((each) => format.includes(each));
    if (last !== undefined)
      return new RegExp(last).exec(list)?.[1] ?? (format.includes(`: "${missingAddress}"`) ? missingAddress : "");
    return format.includes(firstEntryPattern)
      ? (new RegExp(firstEntryPattern).exec(list)?.[1] ?? "")
      : formatterOf(request)(format);
  };

/** This close to Envoy's size limit we cannot tell: clients add headers, and HTTP versions count differently. */
const sizeMarginBytes = 256;

function checkHeaderLimits(
  { commonHttpProtocolOptions, maxRequestHeadersKb = 60 }: HttpConnectionManager,
  { headers, path, authority }: ReplayRequest,
): LocalResponse | undefined {
  if (Buffer.byteLength([path, authority, ...headers].join()) + sizeMarginBytes > maxRequestHeadersKb * 1024)
    throw new CannotSay(
      `headers near or above the limit of ${maxRequestHeadersKb} KiB, beyond which Envoy returns 431`,
    );
  const action = commonHttpProtocolOptions?.headersWithUnderscoresAction;
  const names = [...headers.keys()].filter((name) => name.includes("_"));
  if (action === Underscores.DROP_HEADER) for (const name of names) headers.delete(name);
  return action === Underscores.REJECT_REQUEST && names.length > 0
    ? { status: 400, details: "http1.unexpected_underscore" }
    : undefined;
}

function applyPathSettings(manager: HttpConnectionManager, request: ReplayRequest): LocalResponse | undefined {
  const action = manager.pathWithEscapedSlashesAction;
  if (
    ![EscapedSlashes.KEEP_UNCHANGED, EscapedSlashes.UNESCAPE_AND_REDIRECT, EscapedSlashes.REJECT_REQUEST].some(
      (each) => each === action,
    )
  )
    throw new CannotSay("this path_with_escaped_slashes_action");
  const { path, query } = splitPath(request.path);
  const unescaped = action === EscapedSlashes.KEEP_UNCHANGED ? path : path.replaceAll(/%2f|%5c/gi, decodeURIComponent);
  const details = "path_normalization_failed";
  if (manager.normalizePath && path.includes("%00")) return { status: 400, details };
  if (action === EscapedSlashes.REJECT_REQUEST && unescaped !== path) return { status: 400, details };
  const normal = manager.normalizePath ? normalizePath(unescaped) : unescaped;
  request.path = (manager.mergeSlashes ? mergeSlashes(normal) : normal) + query;
  if (unescaped === path) return undefined;
  return isGrpc(request) ? { status: 400, details } : { status: 307, details, location: request.path };
}

/** Merges repeated slashes as Envoy does. A path that consists only of several slashes becomes `//`. */
const mergeSlashes = (path: string): string => (/^\/\/+$/.test(path) ? "//" : path.replaceAll(/\/+/g, "/"));

/** Normalizes a path by RFC 3986, section 6, as Chromium's URL library does it for Envoy. */
function normalizePath(path: string): string {
  if (/%[\da-f]?%/i.test(path)) throw new CannotSay("a path with nested percent signs");
  const parts = path
    // Dot segments lose their `;` parameters, unless the dots are percent-encoded.
    .replaceAll(/(?<=\/\.\.?);[^/]*/g, "")
    .replaceAll(/%[0-7][\da-f]/gi, (code) =>
      /[\w.~-]/.test(decodeURIComponent(code)) ? decodeURIComponent(code) : code,
    )
    .replaceAll(/["<>^`{|}]/g, encodeURIComponent)
    .split(/[/\\]/)
    .slice(1);
  return withoutDotSegments(parts);
}

const envoyHeaders = (names: string): readonly string[] => names.split(/\s+/).map((name) => `x-envoy-${name}`);

const alwaysRemovedHeaders = [
  ..."keep-alive proxy-connection transfer-encoding x-forwarded-client-cert".split(" "),
  ...envoyHeaders(`internal retriable-status-codes retriable-header-names retry-on retry-grpc-on max-retries upstream-alt-stat-name
    upstream-rq-timeout-ms upstream-rq-per-try-timeout-ms upstream-rq-timeout-alt-response expected-rq-timeout-ms force-trace ip-tags
    original-url hedge-on-per-try-timeout upstream-stream-duration-ms`),
];
const headersRemovedAtEdge = envoyHeaders(
  "decorator-operation downstream-service-cluster downstream-service-node original-path original-host",
);

function ignoreUpgrades({ httpProtocolOptions }: HttpConnectionManager, request: ReplayRequest): void {
  const isIgnored = (offer: string) =>
    httpProtocolOptions?.ignoreHttp11Upgrade.some((matcher) => matchesString(matcher, offer.trim()));
  if (headerOf(request, "upgrade").split(",").every(isIgnored)) request.headers.delete("upgrade");
}

function sanitizeHeaders({ proxy100Continue }: HttpConnectionManager, request: ReplayRequest): void {
  const { headers } = request;
  const connection = headerOf(request, "connection");
  if (connection.split(",").some((token) => !/^(|close|keep-alive|upgrade|te)$/i.test(token.trim())))
    throw new CannotSay("a Connection header that names other headers");
  if (!/upgrade/i.test(connection) || /^(h2c)?$/i.test(headerOf(request, "upgrade")))
    for (const name of ["connection", "upgrade"]) headers.delete(name);
  for (const name of alwaysRemovedHeaders) headers.delete(name);
  if (/\btrailers\b/.test(headerOf(request, "te"))) headers.set("te", ["trailers"]);
  else headers.delete("te");
  if (!proxy100Continue && /^100-continue$/i.test(headerOf(request, "expect"))) headers.delete("expect");
  if (/[#\s]|^\w+:\/\/[^/]*@/.test(headerOf(request, "referer"))) headers.delete("referer");
}

function setForwardingHeaders(manager: HttpConnectionManager, request: ReplayRequest): void {
  const { headers, peer } = request;
  const isEdge = manager.useRemoteAddress === true;
  // For a client on loopback Envoy writes an address of its own machine.
  if (!manager.skipXffAppend)
    addHeader(headers, "x-forwarded-for", /^(127\.0\.0\.1|::1)$/.test(peer ?? "") ? undefined : peer);
  setForwardedProto(manager, request);
  if ((isEdge && !manager.preserveExternalRequestId) || !headers.has("x-request-id"))
    headers.set("x-request-id", [undefined]);
  if (manager.setCurrentClientCertDetails) headers.set("x-forwarded-client-cert", [undefined]);
  if (!isEdge) return;
  for (const name of headersRemovedAtEdge) headers.delete(name);
  headers.set("x-envoy-external-address", [request.client]);
}

function setForwardedProto(manager: HttpConnectionManager, { headers, scheme, port = 0 }: ReplayRequest): void {
  const fixed = manager.schemeHeaderTransformation?.transformation.value;
  const isTrusted = manager.useRemoteAddress !== true || manager.xffNumTrustedHops > 0;
  if (fixed === undefined && isTrusted && headers.has("x-forwarded-proto")) return;
  const isTerminated = manager.forwardProtoConfig?.httpsDestinationPorts.includes(port);
  headers.set("x-forwarded-proto", [fixed ?? (isTerminated ? "https" : scheme)]);
}

function detectClientAddress(
  { originalIpDetectionExtensions: [detection], xffNumTrustedHops, httpFilters }: HttpConnectionManager,
  request: ReplayRequest,
) {
  const hops = headerOf(request, "x-forwarded-for")
    .split(",")
    .map((hop) => hop.trim());
  const trustedCidrs = detection && (unpack(XffConfigSchema, detection.typedConfig).xffTrustedCidrs?.cidrs ?? []);
  if (trustedCidrs && !isInRanges(trustedCidrs, request.peer)) return request.peer;
  const claimedAddress = trustedCidrs
    ? (hops.findLast((hop) => isIP(hop) === 0 || !isInRanges(trustedCidrs, hop)) ?? hops[0])
    : hops[hops.length - xffNumTrustedHops];
  if (isIP(claimedAddress ?? "") !== 0) return claimedAddress;
  const isRefused =
    claimedAddress !== undefined &&
    request.headers.has("x-forwarded-for") &&
    httpFilters.some(({ name }) => name === unreadableAddressFilterName);
  return isRefused ? "unreadable" : request.peer;
}
