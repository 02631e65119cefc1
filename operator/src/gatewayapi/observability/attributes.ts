import type { Attribute } from "@gatewright/crd-types/gateway-x/v1alpha1";

/**
 * The value of a span's attribute: an Envoy format string, or (`route`) the path that the rule matches, which each
 * route must supply itself. Envoy leaves out an attribute whose value is empty.
 */
export type AttributeValue =
  { readonly kind: "text" | "integer"; readonly format: string } | { readonly kind: "route" };

const text = (format: string): AttributeValue => ({ kind: "text", format });
const integer = (format: string): AttributeValue => ({ kind: "integer", format });
const requestHeaderFormat = (header: string) => `%REQ(${header})%`;

/** A format string for the scheme and host of the request, as the client has sent it. */
export const originFormat = `${requestHeaderFormat("X-FORWARDED-PROTO")}://${requestHeaderFormat("X-ENVOY-ORIGINAL-HOST?:AUTHORITY")}`;

const authorityCel = `("x-envoy-original-host" in request.headers ? request.headers["x-envoy-original-host"] : request.host)`;
const hostCel = String.raw`${authorityCel}.contains(":") ? re.extract(${authorityCel}, r"^\[?(.*?)\]?(?::\d*)?$", r"\1") : ${authorityCel}`;
const defaultPortCel = `request.headers["x-forwarded-proto"] == "https" ? "443" : "80"`;
const portCel = String.raw`${authorityCel}.matches(r":\d+$") ? re.extract(${authorityCel}, r":(\d+)$", r"\1") : ${defaultPortCel}`;

const isKnownMethodCel = `request.method in ${JSON.stringify("CONNECT DELETE GET HEAD OPTIONS PATCH POST PUT QUERY TRACE".split(" "))}`;
const versions = `{"HTTP/1.0": "1.0", "HTTP/1.1": "1.1", "HTTP/2": "2", "HTTP/3": "3"}`;

/**
 * The attributes that spans can have: all of https://gateway-api.sigs.k8s.io/geps/gep-5253/, and those of
 * https://opentelemetry.io/docs/specs/semconv/http/http-spans/ that Envoy can supply.
 */
export const knownAttributes: ReadonlyMap<string, AttributeValue> = new Map([
  ["client.address", text("%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%")],
  ["client.port", integer("%DOWNSTREAM_REMOTE_PORT%")],
  ["error.type", text('%CEL(response.code >= 500 ? response.code : "")%')],
  ["http.request.body.size", integer("%BYTES_RECEIVED%")],
  ["http.request.method", text(`%CEL(${isKnownMethodCel} ? request.method : "_OTHER")%`)],
  ["http.request.method_original", text(`%CEL(${isKnownMethodCel} ? "" : request.method)%`)],
  ["http.response.body.size", integer("%BYTES_SENT%")],
  ["http.response.status_code", integer("%RESPONSE_CODE%")],
  ["http.route", { kind: "route" }],
  ["network.local.address", text("%DOWNSTREAM_LOCAL_ADDRESS_WITHOUT_PORT%")],
  ["network.local.port", integer("%DOWNSTREAM_LOCAL_PORT%")],
  ["network.peer.address", text("%DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT%")],
  ["network.peer.port", integer("%DOWNSTREAM_DIRECT_REMOTE_PORT%")],
  ["network.protocol.name", text("http")],
  ["network.protocol.version", text(`%CEL(${versions}[request.protocol])%`)],
  ["network.transport", text('%CEL(request.protocol == "HTTP/3" ? "quic" : "tcp")%')],
  ["network.type", text('%CEL(destination.address.startsWith("[") ? "ipv6" : "ipv4")%')],
  ["rpc.grpc.status_code", integer("%GRPC_STATUS_NUMBER%")],
  ["server.address", text(`%CEL(${hostCel})%`)],
  ["server.port", integer(`%CEL(${portCel})%`)],
  ["tls.cipher", text("%DOWNSTREAM_TLS_CIPHER%")],
  ["tls.client.subject", text("%DOWNSTREAM_PEER_SUBJECT%")],
  // Always empty, because clients do not send the fragment.
  ["url.fragment", text("")],
  ["url.full", text(`${originFormat}%PATH(WQ:ORIG_OR_PATH)%`)],
  ["url.path", text("%PATH(NQ:ORIG_OR_PATH)%")],
  ["url.query", text("%QUERY_PARAMS%")],
  ["url.scheme", text(requestHeaderFormat("X-FORWARDED-PROTO"))],
  ["user_agent.original", text(requestHeaderFormat("USER-AGENT"))],
]);

/**
 * The attributes that every span has: those that OpenTelemetry requires of a server span, except the query, which may
 * hold credentials.
 */
const defaultAttributeKeys =
  `client.address error.type http.request.method http.request.method_original http.response.status_code http.route
  network.protocol.version server.address server.port url.path url.scheme user_agent.original`.split(/\s+/);

export const defaultSpanAttributes = [...knownAttributes].filter(([key]) => defaultAttributeKeys.includes(key));

/** The value of a span's attribute. Undefined if Envoy does not know the attribute. */
export function attributeValueOf({
  headerName,
  literalValue,
  attributeKey = "",
}: Attribute): AttributeValue | undefined {
  if (literalValue !== undefined) return text(literalValue.replaceAll("%", "%%"));
  const [, direction, header = headerName] = /^http\.(request|response)\.header\.(.+)$/.exec(attributeKey) ?? [];
  if (header === undefined) return knownAttributes.get(attributeKey);
  // Header names may have further characters, but these have a special meaning in a format string.
  if (!/^[\w.-]+$/.test(header)) return undefined;
  return text(direction === "response" ? `%RESP(${header})%` : requestHeaderFormat(header));
}
