// Converts the request and response headers that ingress-nginx sets. Literal values use the filters of the Gateway API,
// and values with variables share one HTTPFilter.
import { clientVerificationMode } from "../nginx/settings.ts";
import { isFramingHeader } from "../../../core/envoy-facts/index.ts";
import { hstsOf, isConfigEnabled } from "../nginx/controller.ts";
import { type HttpScheme, skipsAuthentication, statementsAt } from "../nginx/locations.ts";
import { oldestWithAnnotation } from "../nginx/servers.ts";
import { type NginxHeaderEdit, statementsOfKind } from "../nginx/snippet.ts";
import { expandVariables, headerOfVariable, hostVariables, schemeVariables } from "../nginx/values.ts";
import { convertGeoIPHeaders } from "./geoip.ts";
import { type ConvertedFilter, type LocationScope, noteSubject } from "./scope.ts";

/**
 * How a request arrives: `scheme` is what the client used, and `listener` what reaches the Gateway. They differ behind
 * a load balancer that terminates TLS.
 */
export type ClientScheme = { readonly scheme: HttpScheme; readonly listener: HttpScheme };

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/advanced/substitution_formatter */
const commandOperators: ReadonlyMap<string, string> = new Map([
  ...hostVariables.map((name) => [name, "%REQ(:authority)%"] as const),
  ...schemeVariables.map((name) => [name, "%REQ(x-forwarded-proto)%"] as const),
  ["forwarded_host", "%REQ(x-forwarded-host?:authority)%"],
  ["literal_dollar", "$"],
  ["remote_addr", "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%"],
  ["proxy_add_x_forwarded_for", "%REQ(x-forwarded-for)%"],
  ["request_uri", "%REQ(:path)%"],
  ["request_method", "%REQ(:method)%"],
  ["req_id", "%REQ(x-request-id)%"],
  ["request_id", "%REQ(x-request-id)%"],
  ["msec", "%START_TIME(%s.%3f)%"],
  ["ssl_client_s_dn", "%DOWNSTREAM_PEER_SUBJECT%"],
  ["ssl_client_i_dn", "%DOWNSTREAM_PEER_ISSUER%"],
  ["ssl_client_escaped_cert", "%DOWNSTREAM_PEER_CERT%"],
]);

export const commandOperatorFor = (name: string): string | undefined =>
  commandOperators.get(name) ?? (headerOfVariable(name) && `%REQ(${headerOfVariable(name)})%`);
const hasVariables = (text: string): boolean => /\$[\w{]/.test(text);

/** Replaces the variables that are the same for all requests of a location. */
export function expandConstantVariables({ location: { settings, backend } }: LocationScope, text: string): string {
  if (!text.includes("$")) return text;
  const { namespace, name } = settings.ingress;
  const constants = new Map([
    ["namespace", namespace],
    ["ingress_name", name],
    ["service_name", backend?.name],
    ["service_port", backend?.port.toString()],
  ]);
  return expandVariables(text, (variable) => constants.get(variable));
}

/** The name of both the header and its annotation. */
const prefixHeader = "x-forwarded-prefix";

/**
 * Returns a header's value with its constant variables expanded. Undefined if it has a variable that Envoy lacks, such
 * as `$1`.
 */
function resolveHeaderValue(
  scope: LocationScope,
  { name, value: rawValue, topic }: Pick<NginxHeaderEdit, "name" | "value"> & { readonly topic: string },
) {
  const value = expandConstantVariables(scope, rawValue);
  if (!hasVariables(expandVariables(value, (variable) => commandOperatorFor(variable) && ""))) return value;
  scope.notes.confirm(
    noteSubject(scope, topic),
    `the header ${name} is removed, because Envoy has no value for ${value}`,
  );
  return undefined;
}

type DefaultHeaders = Readonly<Record<string, string>>;

function defaultRequestHeaders(scope: LocationScope, { scheme, listener }: ClientScheme): DefaultHeaders {
  const { controller, server, location } = scope;
  const { get } = location.settings;
  const isForwarded = isConfigEnabled(controller, "use-forwarded-headers");
  const prefix = (get("rewrite-target") ?? location.path) === location.path ? undefined : get(prefixHeader);
  return {
    "x-real-ip": "$remote_addr",
    ...(!(isForwarded && isConfigEnabled(controller, "compute-full-forwarded-for")) && {
      "x-forwarded-for": "$remote_addr",
    }),
    "x-forwarded-host": isForwarded ? "$forwarded_host" : "$host",
    "x-forwarded-port": scheme === "https" ? "443" : "80",
    ...(!isForwarded && isConfigEnabled(controller, "enable-real-ip") && { "x-forwarded-proto": scheme }),
    "x-forwarded-scheme": "$scheme",
    "x-scheme": "$scheme",
    proxy: "",
    ...(prefix && {
      [prefixHeader]: resolveHeaderValue(scope, { name: prefixHeader, value: prefix, topic: prefixHeader }) ?? "",
    }),
    ...(isConfigEnabled(controller, "proxy-add-original-uri-header") && { "x-original-uri": "$request_uri" }),
    ...(get("auth-type") && !skipsAuthentication(location, controller) && { authorization: "" }),
    ...certificateHeaders(server, listener),
  };
}

function certificateHeaders(server: LocationScope["server"], listener: HttpScheme): DefaultHeaders {
  const settings = oldestWithAnnotation(server, "auth-tls-secret");
  if (settings === undefined) return {};
  const isVerified = listener === "https" && clientVerificationMode(settings) === "on";
  return {
    "ssl-client-verify": isVerified ? "SUCCESS" : "NONE",
    "ssl-client-subject-dn": "$ssl_client_s_dn",
    "ssl-client-issuer-dn": "$ssl_client_i_dn",
    "ssl-client-cert": settings.isOn("auth-tls-pass-certificate-to-upstream") ? "$ssl_client_escaped_cert" : "",
  };
}

type HeaderModifier = {
  set?: { name: string; value: string }[];
  add?: { name: string; value: string }[];
  remove?: string[];
};

const maxModifierEntries = 16;

function mergeEdits(
  scope: LocationScope,
  direction: NginxHeaderEdit["of"],
  defaults: DefaultHeaders,
  overrides: DefaultHeaders,
) {
  const { server, location } = scope;
  const edits = new Map(Object.entries(defaults).map(([name, value]) => [name, { value, isAdded: false }]));
  const geoIPHeaders = direction === "request" ? Object.values(convertGeoIPHeaders(scope)) : [];
  for (const edit of statementsOfKind(statementsAt(server, location), "header")) {
    const { name, isAdded = false } = edit;
    if (
      edit.of !== direction ||
      isFramingHeader(name) ||
      geoIPHeaders.includes(name) ||
      (name.startsWith("access-control-") && location.settings.isOn("enable-cors"))
    )
      continue;
    const value = resolveHeaderValue(scope, edit);
    const earlier = edits.get(name);
    const before = isAdded && earlier?.value ? `${earlier.value}, ` : "";
    edits.set(name, {
      value: value === undefined ? "" : before + value,
      isAdded: isAdded && (earlier?.isAdded ?? true),
    });
  }
  for (const [name, value] of Object.entries(overrides)) edits.set(name, { value, isAdded: false });
  return edits;
}

function buildHeaderModifiers(
  scope: LocationScope,
  direction: NginxHeaderEdit["of"],
  defaults: DefaultHeaders,
  overrides: DefaultHeaders = {},
) {
  const [literal, computed]: [HeaderModifier, HeaderModifier] = [{}, {}];
  for (const [name, { value, isAdded }] of mergeEdits(scope, direction, defaults, overrides)) {
    const list = value === "" ? "remove" : isAdded ? "add" : "set";
    const changes = hasVariables(value) || literal[list]?.length === maxModifierEntries ? computed : literal;
    const text = changes === literal ? value : expandVariables(value.replaceAll("%", "%%"), commandOperatorFor);
    if (list === "remove") (changes.remove ??= []).push(name);
    else (changes[list] ??= []).push({ name, value: text });
  }
  return [literal, computed].map((changes) => (Object.keys(changes).length > 0 ? changes : undefined));
}

type HeaderFilterOptions = {
  readonly isForwarding: boolean;
  readonly host?: string | undefined;
  readonly location?: string | undefined;
};

export function headerFilters(
  scope: LocationScope,
  schemes: ClientScheme,
  { isForwarding, host, location }: HeaderFilterOptions,
): readonly ConvertedFilter[] {
  const { controller } = scope;
  const hsts = schemes.listener === "https" ? hstsOf(controller) : undefined;
  const hidden = isForwarding && !isConfigEnabled(controller, "allow-backend-server-header") ? { server: "" } : {};
  const [requestHeaderModifier, request] = isForwarding
    ? buildHeaderModifiers(scope, "request", defaultRequestHeaders(scope, schemes), host ? { host } : {})
    : [];
  const [responseHeaderModifier, response] = buildHeaderModifiers(scope, "response", hidden, {
    ...(hsts && { "strict-transport-security": hsts }),
    ...(location && { location }),
  });
  const geoIP = isForwarding ? convertGeoIPHeaders(scope) : {};
  const filters: ConvertedFilter[] = Object.keys(geoIP).length > 0 ? [{ purpose: "geoip", spec: { geoIP } }] : [];
  if (requestHeaderModifier) filters.push({ type: "RequestHeaderModifier", requestHeaderModifier });
  if (responseHeaderModifier) filters.push({ type: "ResponseHeaderModifier", responseHeaderModifier });
  if (request ?? response)
    filters.push({
      purpose: "headers",
      spec: { headerMutation: { ...(request && { request }), ...(response && { response }) } },
    });
  return filters;
}
