// Converts authentication settings, and finds guards that cannot be imported. A location with such a guard fails
// closed: it returns 403.
import { normalizeHtpasswd } from "../../../core/lib/index.ts";
import { dataOf, keyOf } from "../input/objects.ts";
import { isOn, trustedRanges } from "../nginx/controller.ts";
import { addressRulesAt, skipsLogin, statementsAt } from "../nginx/locations.ts";
import { firstWith, type Server } from "../nginx/servers.ts";
import { identityHeaders, signInUrl, verifyClient } from "../nginx/settings.ts";
import { ofKind, parseSnippet } from "../nginx/snippet.ts";
import { expand, hostVariables, isReference, qualified, type Reference, schemeVariables } from "../nginx/values.ts";
import { backendRef, traceUrl } from "./backends.ts";
import { manifest, nameOf } from "./output.ts";
import { about, block, type Filter, type Scope } from "./scope.ts";

/** The CA for client certificates of a host, if it asks for any. */
export function clientAuthority(server: Server): { readonly secret: Reference; readonly mode: string } | undefined {
  const settings = firstWith(server, "auth-tls-secret");
  const mode = settings === undefined ? "off" : verifyClient(settings);
  return settings === undefined || mode === "off"
    ? undefined
    : { secret: qualified(settings.get("auth-tls-secret") ?? "", settings.ingress.namespace), mode };
}

/**
 * Whether an Ingress may use a Secret. Since 1.12, the controller rejects references to Secrets of other namespaces by
 * default.
 */
export const mayRead = ({ controller }: Pick<Scope, "controller">, from: string, secret: Reference): boolean =>
  isReference(secret) &&
  (secret.namespace === from || isOn(controller, "allow-cross-namespace-resources", controller.minor < 12));

export function checkGuards(scope: Scope): void {
  const { server, location, notes, controller } = scope;
  const { settings } = location;
  for (const { topic, text, mayGuard, advice } of ofKind(statementsAt(server, location), "unknown")) {
    const message = `cannot import "${text}": ${advice}`;
    if (mayGuard) block(scope, topic, message);
    else notes.confirm(about(scope, topic), message);
  }
  for (const { topic, name } of ofKind(server.statements, "annotation"))
    if (!name.startsWith("proxy-"))
      notes.confirm(about(scope, topic), "CORS and Host settings for a whole server are not imported: use annotations");
  for (const { topic } of ofKind(server.statements, "limit"))
    notes.confirm(about(scope, topic), "limit_req for a whole server is not imported: use limit-rps");
  if (settings.isOn("enable-modsecurity"))
    block(scope, "enable-modsecurity", "Gatewright has no WAF: put one in front of the Gateway");
  const header = controller.config.get("forwarded-for-header") ?? "x-forwarded-for";
  if (
    header.toLowerCase() !== "x-forwarded-for" &&
    trustedRanges(controller).length > 0 &&
    addressRulesAt(server, location).length > 0
  )
    block(scope, "forwarded-for-header", `address lists cannot use ${header}`, { accept: "use X-Forwarded-For" });
  checkClientCertificates(scope);
}

function checkClientCertificates(scope: Scope): void {
  const { server, notes } = scope;
  const owner = firstWith(server, "auth-tls-secret");
  if (owner?.get("auth-tls-match-cn"))
    block(
      scope,
      "auth-tls-match-cn",
      "subjects of client certificates cannot be matched: use a CA that signs only these clients",
    );
  const authority = clientAuthority(server);
  if (authority === undefined || owner === undefined) return;
  if (!mayRead(scope, owner.ingress.namespace, authority.secret))
    block(scope, "auth-tls-secret", `the controller may not read Secret ${keyOf(authority.secret)}`, {});
  notes.add(
    about(scope, "auth-tls-secret", "client-certificate"),
    "differs",
    "a missing or bad certificate fails the handshake, where nginx returns 400",
  );
  if (authority.mode !== "on")
    notes.confirm(
      about(scope, "auth-tls-verify-client"),
      "client certificates are optional, but one from another CA fails the handshake; ssl-client-verify is always NONE, so check ssl-client-subject-dn",
    );
}

export function loginFilters(scope: Scope): readonly Filter[] {
  const { server, location, controller, notes } = scope;
  const { get } = location.settings;
  if (skipsLogin(location, controller)) return [];
  const filters = [...basicAuth(scope), ...forwardAuth(scope)];
  if (
    get("satisfy") === "any" &&
    filters.length + Number(addressRulesAt(server, location).length > 0) > 1 &&
    block(scope, "satisfy", "a request must pass all guards of a rule, not any one", { all: "require all of them" })
  )
    notes.add(about(scope, "satisfy", "all-guards"), "differs", "requests that pass only one guard are rejected");
  return filters;
}

function basicAuth(scope: Scope): readonly Filter[] {
  const { get, ingress } = scope.location.settings;
  const [type, realm] = [get("auth-type"), get("auth-realm")];
  if (type === undefined) return [];
  const secret = qualified(get("auth-secret") ?? "", ingress.namespace);
  if (type !== "basic") block(scope, "auth-type", `Envoy supports basic authentication, not ${type}`);
  else if (!mayRead(scope, ingress.namespace, secret))
    block(scope, "auth-secret", "the annotation must name a Secret that the controller may read");
  else {
    const users = usableUsers(scope, secret);
    const from = users && scope.output.refer({ kind: "HTTPFilter", namespace: ingress.namespace }, "Secret", users);
    if (from)
      return [
        { purpose: "login", spec: { basicAuth: { usersFrom: { ...from, key: "auth" }, ...(realm && { realm }) } } },
      ];
  }
  return [];
}

/**
 * The Secret with the users whose passwords Envoy can check. Envoy rejects a whole list if one hash is not SHA-1, so in
 * that case the usable users are copied into a new Secret.
 */
function usableUsers(scope: Scope, reference: Reference): Reference | undefined {
  const { controller, location, notes, output } = scope;
  const topic = "auth-secret";
  const secret = controller.lookup("Secret", keyOf(reference));
  if (secret === undefined) {
    const why = `Secret ${keyOf(reference)} is not in the input, and Envoy can check only {SHA} passwords`;
    return block(scope, topic, why, { accept: "its key auth has only hashes of htpasswd -s" }) ? reference : undefined;
  }
  const data = dataOf(secret);
  const isMap = location.settings.get("auth-secret-type") === "auth-map";
  const lines = isMap ? [...data].map((entry) => entry.join(":")) : (data.get("auth") ?? "").split("\n");
  const users = lines.map((line) => normalizeHtpasswd(line.trim())).filter((line) => /^[^#].*:/.test(line));
  const { usable = [], others = [] } = Object.groupBy(users, (line) =>
    /^[^:]+:\{SHA\}[\w+/]{27}=$/.test(line) ? "usable" : "others",
  );
  const kinds = new Set(
    others.map((line) => (line.includes(":$apr1$") ? "apr1" : line.includes(":$2") ? "bcrypt" : "crypt or plain")),
  );
  const names = others.map((line) => line.split(":", 1)[0]).join(", ");
  const why = `${others.length} of ${users.length} passwords are ${[...kinds].join(" or ")}, which Envoy cannot check: set new ones with htpasswd -s for ${names}, or let a server check them through forwardAuth`;
  if (usable.length === 0) {
    block(scope, topic, users.length === 0 ? `Secret ${keyOf(reference)} has no users` : why);
    return undefined;
  }
  if (others.length > 0) notes.ask(about(scope, topic), why, { accept: "these users get 401" }, "blocked");
  else if (!isMap) return reference;
  const copy = { name: nameOf(reference.name, "sha"), namespace: reference.namespace };
  const file = `${copy.namespace}/_secrets.yaml`;
  output.add(file, { ...manifest("Secret", copy), stringData: { auth: `${usable.join("\n")}\n` } });
  notes.add(
    about(scope, topic),
    "differs",
    `the password hashes are copied to Secret ${keyOf(copy)}: keep ${file} out of version control`,
  );
  return copy;
}

/** Replaces variables by the placeholders of forwardAuth. */
const withPlaceholders = (text: string): string =>
  expand(text, (name) => {
    if (name === "request_method") return "{method}";
    if (name === "request_uri" || name === "escaped_request_uri") return "{path}";
    return hostVariables.includes(name) ? "{host}" : schemeVariables.includes(name) ? "{scheme}" : undefined;
  });

function forwardAuth(scope: Scope): readonly Filter[] {
  const {
    location: { settings },
    notes,
  } = scope;
  const { get } = settings;
  const url = get("auth-url");
  if (url === undefined) return [];
  const target = traceUrl(scope, url);
  if (typeof target === "string") {
    block(scope, "auth-url", target);
    return [];
  }
  const signInURL = withPlaceholders(signInUrl(settings) ?? "");
  const hasSignIn = signInURL !== "" && !signInURL.includes("$");
  if (hasSignIn)
    notes.add(
      about(scope, "auth-signin", "sign-in-encoding"),
      "differs",
      "the return URL in the query is always percent-encoded",
    );
  else if (signInURL !== "")
    block(scope, "auth-signin", "only the method, scheme, host and URI of the request can be variables in it");
  notes.add(
    about(scope, "auth-url", "guard-order"),
    "differs",
    "clients get the auth server's own 3xx, 401 and 403 with their bodies. If the server fails, they get 503, not 500. The server is called before IP address lists are checked",
  );
  const method = (["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"] as const).find(
    (each) => each === get("auth-method"),
  );
  if (method !== get("auth-method"))
    block(scope, "auth-method", `the auth server cannot be called with the method ${get("auth-method")}`, {
      accept: "ask it with GET",
    });
  const responseHeaders = identityHeaders(settings);
  const spec = {
    backendRef: backendRef(scope, target.backend, "HTTPFilter"),
    path: target.path,
    ...(target.host && { host: target.host }),
    ...(method && { method }),
    setHeaders: serverHeaders(scope),
    ...(responseHeaders.length > 0 && { responseHeaders: [...responseHeaders] }),
    ...(hasSignIn && { signInURL }),
  };
  return [{ purpose: "auth", spec: { forwardAuth: spec } }];
}

/** The headers that forwardAuth sets itself. */
const usualServerHeader = /^x-(?:original-(?:url|method)|forwarded-(?:host|uri|method|for|proto))$/;

function serverHeaders(scope: Scope): { name: string; value: string }[] {
  const { get, ingress } = scope.location.settings;
  const headers = new Map([
    ["x-sent-from", "nginx-ingress-controller"],
    ["x-auth-request-redirect", "{path}"],
  ]);
  function set(topic: string, name: string, value: string): void {
    if (usualServerHeader.test(name) && value.includes("$")) return;
    if (withPlaceholders(value).includes("$"))
      block(scope, topic, `the header ${name} for the auth server cannot have the value ${value}`);
    else headers.set(name, withPlaceholders(value));
  }
  set("auth-request-redirect", "x-auth-request-redirect", get("auth-request-redirect") ?? "$request_uri");
  const stated = get("auth-proxy-set-headers");
  const map = scope.controller.lookup("ConfigMap", keyOf(qualified(stated ?? "", ingress.namespace)));
  if (stated !== undefined && map === undefined)
    block(scope, "auth-proxy-set-headers", `ConfigMap ${stated} is not in the input`);
  for (const [name, value] of dataOf(map)) set("auth-proxy-set-headers", name.toLowerCase(), value);
  for (const statement of parseSnippet("auth-snippet", get("auth-snippet")))
    if (statement.kind === "header" && statement.of === "request")
      set(statement.topic, statement.name, statement.value);
    else block(scope, statement.topic, `cannot import "${get("auth-snippet")}": only proxy_set_header is supported`);
  return [...headers].map(([name, value]) => ({ name, value }));
}
