// What the import does with each field of Envoy Gateway's BackendTrafficPolicy and ClientTrafficPolicy. In paths,
// `{a,b}` is either, `[]` each item, `.*` all below, and `=x|y` these values. A catalog's regex selects its guards:
// top-level fields for which `failClosedOrDrop` makes the targets return 403. It drops any other one as a whole.
import { parseDurationMs, parseQuantity } from "../../../../core/kubernetes-facts/index.ts";
import { type SpecField, specFieldOf } from "../field.ts";
import {
  createFieldCatalog,
  differs,
  dropField,
  failClosedOrDrop,
  mapByTable,
  needsConfirmation,
  noEffect,
  policyTargetRows,
  same,
  settingRow,
} from "./rows.ts";
import { objectRefFields } from "./security.ts";

const convertHttp2Keepalive = (keepalive: SpecField): unknown =>
  parseDurationMs(keepalive.at("interval").text ?? "")
    ? { pingInterval: keepalive.at("interval").text, pingTimeout: keepalive.at("timeout").text }
    : undefined;

const connectionRows = (parent: string) => [
  settingRow("http2.initialStreamWindowSize", `${parent}http2.streamWindowSize`),
  settingRow("http2.initialConnectionWindowSize", `${parent}http2.connectionWindowSize`),
  settingRow("http2.maxConcurrentStreams", `${parent}http2.`),
  settingRow("connection.bufferLimit", `${parent}bufferSize`),
  settingRow("tcpKeepalive.idleTime", `${parent}tcpKeepalive`),
  differs("tcpKeepalive()", "Envoy always sends TCP keepalive probes, after 3 idle minutes"),
  differs("tcpKeepalive.{interval,probes}", "Envoy sends up to nine keepalive probes, 30 s apart"),
  settingRow(
    "http2.connectionKeepalive.*",
    `${parent}http2`,
    convertHttp2Keepalive,
    "only interval and timeout are imported",
  ),
  differs("http2.onInvalidMessage connection.socketBufferLimit", "Envoy's default applies"),
  dropField("http1.enableTrailers", "trailers of HTTP/1.1 are dropped"),
];

function convertHashKeys(hash: SpecField): unknown {
  const named = (type: string, ...fields: readonly SpecField[]) =>
    fields.filter(({ isSet }) => isSet).map((field) => ({ type, name: field.at("name").text }));
  if (hash.at("type").text === "SourceIP") return [{ type: "ClientAddress" }];
  return [
    ...named("Header", hash.at("header"), ...hash.at("headers").items),
    ...named("Cookie", hash.at("cookie")),
    ...named("QueryParameter", ...hash.at("queryParams").items),
  ];
}

const limitRulePath = "rateLimit.{local,global}.rules[]";
const [active, passive] = ["healthCheck.active", "healthCheck.passive"];
const overridePath = "responseOverride[]";
const exceedsMaxCheckTimeout = ({ text = "" }: SpecField): boolean => (parseDurationMs(text) ?? 0) > 5_000;
const noPanicModeNote = "unhealthy endpoints get no requests, even if all are unhealthy";

export const backendTrafficCatalog = createFieldCatalog(/^(rateLimit|requestBuffer)$/, [
  ...policyTargetRows,
  same(
    `rateLimit.type=Local|Global ${limitRulePath}.{shadowMode,limit.unit=Second|Minute|Hour|Day|Week|Month|Year}`,
    "a rate limit",
  ),
  differs("rateLimit.local.rules[].limit.requests", "a local limit; the typed form sets no X-RateLimit-* headers"),
  differs(
    "rateLimit.global.rules[].limit.requests",
    "a global limit, which needs the Helm value rateLimit; all hosts of a rule share one counter",
  ),
  same(
    `${limitRulePath}.clientSelectors[].{headers,queryParams}[].{name,value,invert,type=Exact|RegularExpression|Distinct}`,
    "a rate limit",
  ),
  same(
    `${limitRulePath}.clientSelectors[].{methods[].{value,invert},sourceCIDR.{value,invert,type=Exact|Distinct}}`,
    "a rate limit",
  ),
  same(
    `${limitRulePath}.clientSelectors[].path.{value,invert,type=Exact|PathPrefix|RegularExpression}`,
    "a rate limit",
  ),
  same(`${limitRulePath}.shared`, "a rate limit"),
  differs(`${limitRulePath}.xRateLimitHeaders`, "a typed local limit sets no X-RateLimit-* headers"),
  same(
    "rateLimit.global.rules[].cost.{request,response}.{from=Number|Metadata,number,metadata.{namespace,key}}",
    "hitsAddend",
  ),
  failClosedOrDrop(
    `rateLimit.local.rules[].cost.* ${limitRulePath}.limit.fromMetadata.*`,
    "write the opaque form of the limit, with hitsAddend or limit",
  ),
  differs(
    "requestBuffer.{limit,mode=BufferAndLimit}",
    "buffer; WebSockets still work. A 413 has a different body, and comes before an injected fault",
  ),
  dropField("requestBuffer.mode=LimitOnly", "bodies of any size pass: write a bodyLimit"),

  differs(
    "{compression,compressor}[].type=Gzip|Brotli|Zstd",
    "compression; Envoy prefers Brotli, uses Zstd only if it knows the length, and passes Accept-Encoding on. Envoy's own error responses get no Vary",
  ),
  same("{compression,compressor}[].minContentLength", "minSize"),
  differs("{compression,compressor}[].{gzip,brotli,zstd}.*", "the library's default settings apply"),
  same("faultInjection.{abort.{httpStatus,grpcStatus,percentage},delay.{fixedDelay,percentage}}", "fault"),
  same("bandwidthLimit.{request,response}.limit.{value,unit=Second|Minute|Hour}", "bandwidth_limit"),
  dropField("bandwidthLimit.response.responseTrailers.*", "responses get no trailers"),
  differs(
    `${overridePath}.match.statusCodes[].{type=Value|Range,value,range.{start,end}}`,
    "custom_response, which does not replace the refusals of guards; errorPages for a single page from a ConfigMap",
  ),
  same(
    `${overridePath}.match.{request,response}Headers[].{name,value.{type=Exact|Prefix|Suffix|RegularExpression,value}}`,
    "custom_response",
  ),
  same(`${overridePath}.response.statusCode`, "custom_response, or errorPages.statusCode for an error status"),
  same(
    `${overridePath}.response.{contentType,header.{set,add}[].{name,value}} ${overridePath}.source=All`,
    "custom_response",
  ),
  differs(
    `${overridePath}.response.body.{type=Inline|ValueRef,inline,valueRef.{group,kind,name}}`,
    "custom_response gets a copy of the body; errorPages reads it from the ConfigMap",
  ),
  dropField(
    `${overridePath}.redirect.*`,
    "custom_response does not redirect; errorPages fetches a page from a Service",
  ),
  failClosedOrDrop(`${overridePath}.source=Local|Backend`, "custom_response replaces responses of any source"),

  same("timeout.http.requestTimeout", "routeDefaults of the Gateway"),
  same("timeout.http.streamIdleTimeout", "idleTimeout for a route, and clients.streamIdleTimeout for a Gateway"),
  same(
    "retry.{numRetries,retryOn.httpStatusCodes[],perRetry.{timeout,backOff.baseInterval}}",
    "routeDefaults of the Gateway",
  ),
  needsConfirmation(
    differs("retry.retryOn.triggers[]", "failed connections are always retried, and resets only for safe methods"),
    ({ text = "" }) => !/^(connect-failure|refused-stream|retriable-(status-codes|4xx))$/.test(text),
  ),
  differs("retry.{perRetry.backOff.maxInterval,numAttemptsPerPriority}", "Envoy's default applies"),
  needsConfirmation(
    differs("httpUpgrade[].type", "clients.upgrades, for all routes of the Gateway; WebSocket is always allowed"),
    ({ text = "" }) => text.toLowerCase() !== "websocket",
  ),
  dropField("httpUpgrade[].connect.*", "CONNECT is not served"),

  settingRow("timeout.tcp.connectTimeout", "connectTimeout"),
  differs("timeout.http.connectionIdleTimeout", "backends.idleTimeout of the class applies, by default 900ms"),
  settingRow("timeout.http.maxConnectionDuration", "maxConnectionAge", ({ text = "" }) =>
    parseDurationMs(text) === 0 ? undefined : text,
  ),
  dropField(
    "timeout.http.maxStreamDuration",
    "a rule has timeouts.request instead, which starts when the whole request has been received",
  ),
  settingRow("loadBalancer.type=LeastRequest|RoundRobin|Random|BackendUtilization", "loadBalancing.algorithm"),
  settingRow(
    "loadBalancer.type=ConsistentHash",
    "loadBalancing",
    () => ({ algorithm: "Maglev", hashAcrossBackends: true }),
    "hash keys may move to other pods once, at the migration",
  ),
  settingRow(
    "loadBalancer.consistentHash.*",
    "loadBalancing.hashBy",
    convertHashKeys,
    "a cookie with a ttl becomes a session, whose Set-Cookie has another value and Gatewright's attributes",
  ),
  settingRow("loadBalancer.slowStart.window", "loadBalancing.slowStart."),
  differs(
    "loadBalancer.backendUtilization.*",
    "only the load reports in responses are used, with fixed periods, and clients get Endpoint-Load-Metrics too",
  ),
  dropField("loadBalancer.{type,dynamicModule.*,endpointOverride.*}", "the less busy of two pods gets the request"),
  dropField("loadBalancer.zoneAware.*", "set trafficDistribution in the Service"),
  settingRow("circuitBreaker.{maxConnections,maxPendingRequests}", "circuitBreaker."),
  settingRow("circuitBreaker.maxParallelRequests", "circuitBreaker.maxRequests"),
  needsConfirmation(
    differs("circuitBreaker.maxParallelRetries", "retries have no such limit; an XBackendTrafficPolicy sets a budget"),
    ({ value }) => value !== 1024,
  ),
  dropField("circuitBreaker.retryBudget.*", "write an XBackendTrafficPolicy"),
  dropField("circuitBreaker.{maxRequestsPerConnection,perEndpoint.*}", "Gatewright has no such limit"),
  needsConfirmation(
    settingRow(
      `${active}.type=HTTP|TCP|GRPC`,
      "healthCheck",
      mapByTable({ HTTP: {}, TCP: {}, GRPC: { grpc: {} } }),
      noPanicModeNote,
    ),
  ),
  settingRow(`${active}.{interval,healthyThreshold,unhealthyThreshold,overrides.port}`, "healthCheck."),
  needsConfirmation(
    settingRow(
      `${active}.timeout`,
      "healthCheck.",
      (field) => (exceedsMaxCheckTimeout(field) ? "5s" : field.text),
      "it is at most 5s",
    ),
    exceedsMaxCheckTimeout,
  ),
  needsConfirmation(
    settingRow(`${active}.http.path`, "healthCheck.http.", undefined, "without expectedStatuses, 200 to 399 pass"),
    ({ source }) => !specFieldOf(source).at(`${active}.http.expectedStatuses`).isSet,
  ),
  settingRow(`${active}.http.hostname`, "healthCheck.http.host"),
  settingRow(`${active}.http.expectedStatuses.*`, "healthCheck.http.statuses"),
  settingRow(`${active}.grpc.service`, "healthCheck.grpc."),
  noEffect(`${active}.http.{method=GET,protocol=Auto}`, "it is the default"),
  dropField(
    `${active}.{http.{method,protocol,{expectedResponse,requestBody,retriableStatuses}.*},tcp.*,grpc.hostname}`,
    "a health check only connects, or sends a plain request and reads the response's status",
  ),
  differs(`${active}.{initialJitter,disableConnectionReuse,healthCheckLog.*}`, "Envoy's default applies"),
  settingRow(`${passive}.consecutive5XxErrors`, "outlierDetection.consecutiveErrors"),
  settingRow(`${passive}.baseEjectionTime`, "outlierDetection.ejectionTime"),
  settingRow(`${passive}.maxEjectionPercent`, "outlierDetection."),
  needsConfirmation(
    settingRow(
      `${passive}.{interval,consecutiveGatewayErrors,consecutiveLocalOriginFailures,failurePercentageThreshold,splitExternalLocalOriginErrors,alwaysEjectOneEndpoint}`,
      "outlierDetection",
      () => ({}),
      "only consecutive errors count, and all kinds of errors are counted together",
    ),
    ({ path, value }) => path.at(-1) !== "interval" && Boolean(value),
  ),
  needsConfirmation(differs("healthCheck.panicThreshold", noPanicModeNote), ({ value }) => value !== 0),
  dropField("admissionControl()", "write loadShedding in a ServicePolicy"),
  settingRow("admissionControl.minSuccessRate", "loadShedding.successRate.percent"),
  settingRow("admissionControl.maxRejectionPercent", "loadShedding.maxPercent"),
  settingRow("admissionControl.minRequestRate", "loadShedding.minRequestsPerSecond"),
  settingRow("admissionControl.samplingWindow", "loadShedding.window"),
  dropField(
    "admissionControl.{rejectionAggression,successCriteria.*}",
    "5xx responses and gRPC's server errors count as failures",
  ),
  settingRow("proxyProtocol.version", "proxyProtocol"),
  ...connectionRows(""),
  dropField("http1.preserveHeaderCase", "set clients.headerCase for the Gateway"),
  dropField(
    "useClientProtocol http3.*",
    "the appProtocol of the Service's port decides, or protocol in a ServicePolicy",
  ),
  differs("dns.* connection.preconnect.*", "Envoy's default applies"),
  same("routingType=Endpoint|Service", "routeTo"),
  same(
    "telemetry.tracing.samplingFraction.{numerator=0,denominator}",
    "telemetry.untracedRoutes, for the routes in the input",
  ),
  dropField(
    "telemetry.tracing.{samplingFraction.numerator,{client,overall}SamplingFraction.*,customTags.*,tags.*,spanName.*} telemetry.metrics.*",
    "telemetry is set in the MeshConfig, for all routes",
  ),
]);

const clientValidationPath = "tls.clientValidation";
const [early, late] = ["headers.earlyRequestHeaders", "headers.lateResponseHeaders"];
const toKibibytes = ({ text = "" }: SpecField) => Math.ceil((parseQuantity(text) ?? 0) / 1024);

export const clientTrafficCatalog = createFieldCatalog(/^(tls|clientIPDetection|proxyProtocol|enableProxyProtocol)$/, [
  ...policyTargetRows,
  settingRow("clientIPDetection.xForwardedFor.trustedCIDRs.*", "clients.trustedProxies.addresses"),
  // Envoy Gateway treats 0 as 1.
  settingRow(
    "clientIPDetection.xForwardedFor.numTrustedHops",
    "clients.trustedProxies.hops",
    ({ value }) => value || 1,
  ),
  differs("clientIPDetection.xForwardedFor.disableXForwardedForAppend", "Envoy appends the address of its peer"),
  settingRow(
    "clientIPDetection.customHeader.name",
    "clients.trustedProxies",
    ({ text }) => ({ header: text, addresses: ["0.0.0.0/0", "::/0"] }),
    "as before, every client can spoof its address: list your proxies in addresses",
  ),
  settingRow("clientIPDetection.customHeader.failClosed", "clients.trustedProxies.requireHeader"),
  noEffect("clientIPDetection.directSourceIP.*", "it is the default"),
  same("enableProxyProtocol proxyProtocol.optional", "clients.proxyProtocol"),
  settingRow("proxyProtocol.forwardProtoConfig.httpsDestinationPorts.*", "clients.httpsPorts"),
  differs(
    "proxyProtocol.forwardProtoConfig.httpDestinationPorts.*",
    "all other ports have the scheme of their listener",
  ),

  same("tls.{minVersion,maxVersion,alpnProtocols[]}", "options of the listener"),
  needsConfirmation(differs("tls.ciphers[]", "an option of the listener, with the ciphers that Gatewright offers")),
  same(
    `${clientValidationPath}.{caCertificateRefs[].${objectRefFields},optional,mode=RequireAndVerify|VerifyIfGiven}`,
    "the option client-ca",
  ),
  dropField(
    `${clientValidationPath}.mode=Request`,
    "Envoy asks for a certificate only if it has a CA, and then verifies it",
  ),
  dropField(`${clientValidationPath}.allowExpiredCertificate`, "expired certificates are refused"),
  failClosedOrDrop(`${clientValidationPath}.mode=RequireAny`, "a client's certificate is always verified by a CA"),
  failClosedOrDrop(
    `${clientValidationPath}.{subjectAltNames,certificateHashes,spkiHashes}.*`,
    "only the CA is checked: use a CA for just these clients, or an rbac for their names",
  ),
  failClosedOrDrop(
    `${clientValidationPath}.crl.*`,
    "put the revocation lists into the entry ca.crl beside ca.crt, and then ignore this field",
  ),
  settingRow("tls.fingerprints.*", "clients.tlsFingerprints", () => true, "all listeners compute both JA3 and JA4"),
  dropField("tls.{ecdhCurves,signatureAlgorithms}.*", "Envoy's default applies"),
  settingRow(
    "tls.session.resumption.{stateless,stateful}.*",
    "clients.tls.sessionResumption",
    () => "Enabled",
    "both tickets and IDs resume sessions, unless the port verifies client certificates",
  ),

  settingRow("path.disableMergeSlashes", "paths.repeatedSlashes", mapByTable({ true: "KeepUnchanged" })),
  settingRow("path.escapedSlashesAction=KeepUnchanged|UnescapeAndRedirect", "paths.escapedSlashes"),
  settingRow(
    "path.escapedSlashesAction=RejectRequest",
    "paths.escapedSlashes",
    mapByTable({ RejectRequest: "Reject" }),
  ),
  needsConfirmation(differs("path.escapedSlashesAction", "the client is redirected to the path with /")),
  settingRow(
    "headers.withUnderscoresAction",
    "clients.headersWithUnderscores",
    mapByTable({ Allow: "Allow", DropHeader: "Drop", RejectRequest: "Reject" }),
  ),
  settingRow("headers.preserveXRequestID", "clients.requestID", mapByTable({ true: "Preserve" })),
  settingRow(
    "headers.requestID=PreserveOrGenerate|Generate",
    "clients.requestID",
    mapByTable({ PreserveOrGenerate: "Preserve" }),
  ),
  settingRow("headers.requestID", "clients.requestID", () => "Preserve", "a request without an ID gets one"),
  settingRow("headers.maxRequestHeaderLimit", "clients.maxRequestHeadersKiB", toKibibytes),
  settingRow(
    "headers.xForwardedClientCert.mode=SanitizeSet|AppendForward",
    "clients.forwardClientCertificate.enabled",
    () => true,
    "the header that a client has sent is removed",
  ),
  settingRow("headers.xForwardedClientCert.certDetailsToAdd.*", "clients.forwardClientCertificate.details"),
  noEffect("headers.xForwardedClientCert.mode=Sanitize", "it is the default"),
  dropField("headers.xForwardedClientCert.mode", "the header that a client has sent is removed"),
  differs(
    `${early}.{{set,add,addIfAbsent}[].{name,value},remove[]}`,
    "header_mutation; it runs after route matching and the guards of the Gateway, so the import blocks requests if those depend on the headers",
  ),
  differs(
    `${late}.{{set,add,addIfAbsent}[].{name,value},remove[]}`,
    "header_mutation; responses that the Gateway's guards generate lack these changes",
  ),
  dropField(`{${early},${late}}.{mutations,removeOnMatch}.*`, "write a headerMutation"),
  needsConfirmation(differs("headers.host.*", "a dot at the end of the host is always removed")),
  differs("headers.enableEnvoyHeaders", "Gatewright's default applies"),
  differs(
    "headers.{disableRateLimitHeaders,disableRetryAfterHeader}",
    "each rate limit decides whether responses get X-RateLimit-* and Retry-After",
  ),
  settingRow("http1.preserveHeaderCase", "clients.headerCase", mapByTable({ true: "Preserve" })),
  differs(
    "http1.{http10.*,disableSafeMaxConnectionDuration}",
    "HTTP/1.0 is always served; set clients.defaultHost for requests without a host",
  ),
  dropField("http1.ignoredUpgradeTypes.*", "only Upgrade headers for TLS and HTTP/2 are ignored"),
  settingRow(
    "http3.*",
    "clients.http3",
    (http3) => ({ enabled: true, advertisedPort: http3.at("advertisedPort").value }),
    "Alt-Svc lasts an hour, not a day",
  ),
  ...connectionRows("clients."),
  settingRow("timeout.http.{idleTimeout,streamIdleTimeout}", "clients."),
  settingRow("timeout.tcp.idleTimeout", "clients.tcpIdleTimeout"),
  needsConfirmation(
    differs(
      "timeout.{http.{requestReceivedTimeout,requestHeadersReceivedTimeout},tcp.{tlsHandshakeTimeout,connectionInspectionTimeout}}",
      "a handshake may take 10 s and headers 60 s; only the idle timeout limits a body",
    ),
  ),
  settingRow(
    "connection.connectionLimit.maxConnectionDuration",
    "clients.maxConnectionAge",
    undefined,
    "it has up to 10 % jitter, and is only for HTTP",
  ),
  differs(
    "connection.{connectionLimit.{maxConnectionDurationJitter,closeDelay},maxAcceptPerSocketEvent}",
    "Gatewright's default applies",
  ),
  settingRow("connection.connectionLimit.value", "clients.maxConnections"),
  settingRow("connection.connectionLimit.maxStreamDuration", "clients.maxStreamAge"),
  dropField("connection.connectionLimit.maxRequestsPerConnection", "Gatewright has no such limit"),
  same("healthCheck.path", "health_check"),
  same("grpc.enableWeb", "grpc_web"),
  differs("scheme", "over HTTP/2, :scheme describes the connection to the backend"),
]);
