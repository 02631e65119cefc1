// Builds Envoy's HttpConnectionManager. Its options apply to all teams of a listener, so one is on only if it weakens
// no guard and breaks no request. These stay off:
// - Upgrades by CONNECT, or to HTTP or TLS: the requests in the tunnel would pass no guard.
// - `allow_connect` (WebSockets over HTTP/2): Envoy sends the backend no `Sec-WebSocket-Key`, and a client takes a
//   plain 200 for a handshake. Browsers use HTTP/1.1 instead.
// - `proxy_100_continue`, unless the user asks: Envoy forwards only the first 1xx, so after 103 Early Hints a client
//   gets no 100. It also sends 103 to clients of HTTP/1.0.
// - `enable_trailers`: guards do not check trailers, and some backends merge them into the headers.
// - `allow_custom_methods`, unless the user asks: it admits `delete`, which a guard for `DELETE` misses, so a filter
//   then refuses lower case.
import { create } from "@bufbuild/protobuf";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { HttpProtocolOptions_HeadersWithUnderscoresAction } from "@gatewright/crd-types/proto/envoy/config/core/v3/protocol_pb";
import {
  type HttpConnectionManager as Message,
  HttpConnectionManager_CodecType,
  HttpConnectionManager_ForwardClientCertDetails as Forwarding,
  HttpConnectionManager_PathWithEscapedSlashesAction,
  HttpConnectionManager_ServerHeaderTransformation,
  HttpConnectionManagerSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import {
  type AccessLog,
  type ClientSettings,
  type ClientValidation,
  defaultHttp2Windows,
  defaultIdleMs,
  type HttpConnectionManager,
  isFastPathTableName,
  maxHeaders,
} from "../../core/ir/index.ts";
import { adsConfigSource, type Init } from "../../core/proto/index.ts";
import { buildLogsOfRequests } from "../observability/access-log.ts";
import { escapedDotsRefusals, methodCaseFilters } from "./ambiguous-requests.ts";
import { unreadableAddressFilters } from "./client-address.ts";
import { ageJitter } from "./connections.ts";
import { buildErrorPage } from "./error-page.ts";
import { buildHttpFilters, firstOfEntry, upgradeTypes } from "../filters/index.ts";
import { forwardingSettings, schemeSettings } from "./forwarding.ts";
import { configuredHttp2Options, preserveHeaderCaseOptions } from "../http-options.ts";
import { callersEntry, podUnreachedMapper, receiverSettings } from "../mesh/index.ts";
import { moduleRefusalMapper } from "./module-refusals.ts";
import { ownConnection } from "../clusters/own-connections.ts";
import { buildRequestLogs } from "../observability/request-logs.ts";
import { withTracing } from "../observability/tracing.ts";

export type ManagerOptions = {
  /** The prefix of the connection manager's metrics, which is the listener's name. */
  readonly statPrefix: string;
  /** Name in Envoy of the route table. Undefined: there is none, and every request gets 404. */
  readonly routeTable: string | undefined;
  readonly accessLog: AccessLog | undefined;
  readonly clients: ClientSettings | undefined;
  /** Whether the peers are proxies of `clients.trustedProxies`. */
  readonly isFromTrusted: boolean;
  readonly isHttp3?: true;
  /** The listener's port, if the chain has no TLS. */
  readonly plainPort?: number | undefined;
  /** Set for a chain that receives mTLS from the Envoys of the mesh or of Gateways. */
  readonly isReceiver?: true;
  /** How client certificates are validated. Set if the filter chain asks for them. */
  readonly validation?: ClientValidation;
};

function replyMappers({ clients = {}, isReceiver }: ManagerOptions) {
  if (isReceiver) return [podUnreachedMapper];
  return clients.errorPage ? [buildErrorPage()] : [];
}

/**
 * The settings are those that Envoy recommends for an edge proxy, unless a comment says otherwise:
 * https://www.envoyproxy.io/docs/envoy/latest/configuration/best_practices/edge
 */
export function buildHttpConnectionManager(http: HttpConnectionManager, options: ManagerOptions): Message {
  const { statPrefix, routeTable, accessLog, clients = {}, isFromTrusted, isReceiver } = options;
  const maxHeadersKibibytes = clients.maxHeadersKibibytes ?? maxHeaders.kibibytes;
  const isFast = isFastPathTableName(routeTable);
  return create(HttpConnectionManagerSchema, {
    statPrefix,
    ...(options.isHttp3 && { codecType: HttpConnectionManager_CodecType.HTTP3 }),
    routeSpecifier:
      routeTable === undefined
        ? { case: "routeConfig", value: { name: http.routeTable } }
        : { case: "rds", value: { routeConfigName: routeTable, configSource: adsConfigSource() } },
    httpFilters: [
      ...(isReceiver ? [callersEntry] : []),
      ...unreadableAddressFilters(clients.trustedProxies, isFromTrusted),
      firstOfEntry("gatewright.arrival", [...escapedDotsRefusals(http), ownConnection]),
      ...methodCaseFilters(clients),
      ...buildHttpFilters({ ...http, accessLog, isFast }, statPrefix),
    ],
    accessLog: [
      ...(accessLog === undefined ? [] : buildLogsOfRequests(accessLog, http.tracing !== undefined, isFast)),
      ...buildRequestLogs(http),
    ],
    localReplyConfig: { mappers: [...replyMappers(options), moduleRefusalMapper] },
    ...withTracing(
      isReceiver
        ? receiverSettings
        : forwardingSettings(clients.trustedProxies, isFromTrusted, clients.certificateDetails !== undefined),
      http.tracing,
    ),
    ...clientCertificateHeader(clients, options.validation),
    // By default, paths are normalized to the only form that the Gateway API allows in a route's match:
    // If Envoy kept `%2F` by default, a backend might decode it past a guard (CVE-2021-31920 of Istio). A route cannot
    // choose, because Envoy normalizes before it selects one.
    normalizePath: true,
    mergeSlashes: !http.keepsRepeatedSlashes,
    // "app.example.com." is the same host (RFC 3986, 3.2.2).
    stripTrailingHostDot: true,
    pathWithEscapedSlashesAction: escapedSlashesAction(http),
    // Keep the backend's `Server` header.
    serverHeaderTransformation: HttpConnectionManager_ServerHeaderTransformation.PASS_THROUGH,
    ...schemeSettings(clients, options.plainPort),
    proxy100Continue: clients.forwardsExpect === true,
    ...(clients.stripsHostPort && { stripPortMode: { case: "stripAnyHostPort", value: true } }),
    upgradeConfigs: [...new Set([...upgradeTypes, ...(clients.upgrades ?? [])])].map((upgradeType) => ({
      upgradeType,
    })),
    // A client has a minute to send its headers. Bodies have no timeout: in Gateway API, routes set that.
    // `streamIdleTimeout` could serve for the headers too, if each route had an idle timeout. That would save 1.3 % of a
    // request, but silence the counter `downstream_rq_header_timeout`, and leave a minute to routes without a backend.
    requestHeadersTimeout: durationFromMs(60_000),
    streamIdleTimeout: durationFromMs(clients.streamIdleTimeoutMs ?? defaultIdleMs),
    // A receiver's clients are Envoys, whose own delay would add to this one.
    ...(!isReceiver && { delayedCloseTimeout: durationFromMs(delayedCloseMs) }),
    commonHttpProtocolOptions: {
      idleTimeout: durationFromMs(clients.idleTimeoutMs ?? defaultIdleMs),
      ...(clients.maxAgeMs !== undefined && {
        maxConnectionDuration: durationFromMs(clients.maxAgeMs),
        maxConnectionDurationJitter: ageJitter,
      }),
      ...(clients.maxStreamAgeMs !== undefined && { maxStreamDuration: durationFromMs(clients.maxStreamAgeMs) }),
      maxHeadersCount: maxHeaders.count,
      // Envoy recommends rejecting headers with `_` in their names. We allow them by default, since routes may match
      // them.
      headersWithUnderscoresAction: underscoreActions[clients.underscores ?? "allow"],
    },
    // An old HTTP/1 connection ends with its next response. To close it while it is idle could lose a request on its way.
    http1SafeMaxConnectionDuration: clients.maxAgeMs !== undefined,
    preserveExternalRequestId: clients.keepsRequestId === true,
    maxRequestHeadersKb: maxHeadersKibibytes,
    httpProtocolOptions: {
      // Old clients and health checks speak HTTP/1.0.
      acceptHttp10: true,
      defaultHostForHttp10: clients.defaultHost ?? "",
      allowCustomMethods: clients.allowsCustomMethods === true,
      ignoreHttp11Upgrade: ignoredUpgrades,
      ...(clients.keepsHeaderCase && preserveHeaderCaseOptions),
    },
    http2ProtocolOptions: {
      maxConcurrentStreams: 100,
      // A receiver of mTLS accepts upgrades over HTTP/2, since callers send them that way if the pod speaks only
      // HTTP/2.
      ...(isReceiver && { allowConnect: true }),
      // An upload advances by a window in each round trip. The windows also bound what Envoy buffers for a client.
      ...defaultHttp2Windows,
      ...configuredHttp2Options(clients.buffers),
      // A larger header closes the connection. Envoy accepts values from 64 KiB, its default, to 256 KiB.
      ...(maxHeadersKibibytes > 64 && { maxHeaderFieldSizeKb: Math.min(maxHeadersKibibytes, 256) }),
    },
  });
}

/**
 * Envoy has one timer for two waits on a connection that it closes, so this value is a compromise:
 * - It drops the unsent end of a response if the socket takes nothing for this long. A full socket takes more only
 *   after about 64 KiB have left, so the default of 1 s cuts downloads below about 125 kB/s, and 5 s below 30 kB/s.
 * - Except after a backend's response to a request that asked for the close, it then waits this long for the client to
 *   close first. Until then, a client does not learn that its response was cut off, or its idle connection is dead.
 *
 * 0 would turn off both, but a client that still uploads would then often get a reset in place of an early 401.
 * https://github.com/envoyproxy/envoy/issues/6616
 */
const delayedCloseMs = 5000;

/**
 * Offers of upgrades that Envoy ignores. Clients such as Apache HttpClient send them with ordinary requests, which
 * Envoy would otherwise refuse with 403.
 */
const ignoredUpgrades = ["TLS/", "HTTP/", "h2"].map((value) => ({
  matchPattern: { case: "prefix", value } as const,
  ignoreCase: true,
}));

const { ALLOW, DROP_HEADER, REJECT_REQUEST } = HttpProtocolOptions_HeadersWithUnderscoresAction;
const underscoreActions = { allow: ALLOW, drop: DROP_HEADER, reject: REJECT_REQUEST };

function escapedSlashesAction({ keepsEscapedSlashes, rejectsEscapedSlashes }: HttpConnectionManager) {
  const actions = HttpConnectionManager_PathWithEscapedSlashesAction;
  if (keepsEscapedSlashes) return actions.KEEP_UNCHANGED;
  return rejectsEscapedSlashes ? actions.REJECT_REQUEST : actions.UNESCAPE_AND_REDIRECT;
}

/**
 * The settings for `x-forwarded-client-cert`. Envoy would describe any certificate that a client presents, so a chain
 * that accepts invalid ones sets no header. Either way, Envoy removes the header that the client has sent.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_conn_man/headers#x-forwarded-client-cert
 */
function clientCertificateHeader(
  { certificateDetails: details }: ClientSettings,
  validation: ClientValidation | undefined,
): Init<typeof HttpConnectionManagerSchema> {
  if (details === undefined || validation === undefined || validation.accept === "any") return {};
  return {
    forwardClientCertDetails: Forwarding.SANITIZE_SET,
    setCurrentClientCertDetails: {
      subject: details.includes("Subject"),
      uri: details.includes("URI"),
      dns: details.includes("DNS"),
      cert: details.includes("Cert"),
      chain: details.includes("Chain"),
    },
  };
}
