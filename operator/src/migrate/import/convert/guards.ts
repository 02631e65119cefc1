// Converts the basic, external and client certificate authentication of ingress-nginx. A location whose guard cannot be
// imported fails closed: it returns 403.
import { normalizeHtpasswd } from "../../../core/envoy-facts/index.ts";
import { dataOf, namespacedName } from "../input/objects.ts";
import { isConfigEnabled, realIpRanges } from "../nginx/controller.ts";
import { addressRulesAt, skipsAuthentication, statementsAt } from "../nginx/locations.ts";
import { type NginxServer, oldestWithAnnotation } from "../nginx/servers.ts";
import { clientVerificationMode, identityHeaders, signInUrl } from "../nginx/settings.ts";
import { parseSnippet, statementsOfKind } from "../nginx/snippet.ts";
import {
  expandVariables,
  hostVariables,
  isValidNamespacedName,
  type NamespacedName,
  parseNamespacedRef,
  schemeVariables,
} from "../nginx/values.ts";
import { resolveUrlBackend, toBackendRef } from "./backends.ts";
import { createManifest, joinObjectName } from "./output.ts";
import { blockLocation, type ConvertedFilter, type LocationScope, noteSubject } from "./scope.ts";

/** The CA for client certificates of a host, if it asks for any. */
export function clientCertificateCA(
  server: NginxServer,
): { readonly secret: NamespacedName; readonly mode: string } | undefined {
  const settings = oldestWithAnnotation(server, "auth-tls-secret");
  const mode = settings === undefined ? "off" : clientVerificationMode(settings);
  return settings === undefined || mode === "off"
    ? undefined
    : { secret: parseNamespacedRef(settings.get("auth-tls-secret") ?? "", settings.ingress.namespace), mode };
}

/** Since 1.12, the controller by default rejects references to Secrets of other namespaces. */
export const mayUseSecret = (
  { controller }: Pick<LocationScope, "controller">,
  from: string,
  secret: NamespacedName,
): boolean =>
  isValidNamespacedName(secret) &&
  (secret.namespace === from || isConfigEnabled(controller, "allow-cross-namespace-resources", controller.minor < 12));

export function checkNginxGuards(scope: LocationScope): void {
  const { server, location, notes, controller } = scope;
  const { settings } = location;
  for (const { topic, text, mayGuard, advice } of statementsOfKind(statementsAt(server, location), "unknown")) {
    const message = `cannot import "${text}": ${advice}`;
    if (mayGuard) blockLocation(scope, topic, message);
    else notes.confirm(noteSubject(scope, topic), message);
  }
  for (const { topic, name } of statementsOfKind(server.statements, "annotation"))
    if (!name.startsWith("proxy-"))
      notes.confirm(
        noteSubject(scope, topic),
        "CORS and Host settings for a whole server are not imported: use annotations",
      );
  for (const { topic } of statementsOfKind(server.statements, "limit"))
    notes.confirm(noteSubject(scope, topic), "limit_req for a whole server is not imported: use limit-rps");
  if (settings.isOn("enable-modsecurity"))
    blockLocation(scope, "enable-modsecurity", "Gatewright has no WAF: put one in front of the Gateway");
  const header = controller.config.get("forwarded-for-header") ?? "x-forwarded-for";
  if (
    header.toLowerCase() !== "x-forwarded-for" &&
    realIpRanges(controller).length > 0 &&
    addressRulesAt(server, location).length > 0
  )
    blockLocation(scope, "forwarded-for-header", `address lists cannot use ${header}`, {
      accept: "use X-Forwarded-For",
    });
  checkClientCertificates(scope);
}

function checkClientCertificates(scope: LocationScope): void {
  const { server, notes } = scope;
  const owner = oldestWithAnnotation(server, "auth-tls-secret");
  if (owner?.get("auth-tls-match-cn"))
    blockLocation(
      scope,
      "auth-tls-match-cn",
      "subjects of client certificates cannot be matched: use a CA that signs only these clients",
    );
  const authority = clientCertificateCA(server);
  if (authority === undefined || owner === undefined) return;
  if (!mayUseSecret(scope, owner.ingress.namespace, authority.secret))
    blockLocation(
      scope,
      "auth-tls-secret",
      `the controller may not read Secret ${namespacedName(authority.secret)}`,
      {},
    );
  notes.add(
    noteSubject(scope, "auth-tls-secret", "client-certificate"),
    "differs",
    "a missing or bad certificate fails the handshake, where nginx returns 400",
  );
  if (authority.mode !== "on")
    notes.confirm(
      noteSubject(scope, "auth-tls-verify-client"),
      "client certificates are optional, but one from another CA fails the handshake; ssl-client-verify is always NONE, so check ssl-client-subject-dn",
    );
}

export function nginxAuthFilters(scope: LocationScope): readonly ConvertedFilter[] {
  const { server, location, controller, notes } = scope;
  const { get } = location.settings;
  if (skipsAuthentication(location, controller)) return [];
  const filters = [...convertBasicAuth(scope), ...convertExternalAuth(scope)];
  if (
    get("satisfy") === "any" &&
    filters.length + Number(addressRulesAt(server, location).length > 0) > 1 &&
    blockLocation(scope, "satisfy", "a request must pass all guards of a rule, not any one", {
      all: "require all of them",
    })
  )
    notes.add(noteSubject(scope, "satisfy", "all-guards"), "differs", "requests that pass only one guard are rejected");
  return filters;
}

function convertBasicAuth(scope: LocationScope): readonly ConvertedFilter[] {
  const { get, ingress } = scope.location.settings;
  const [type, realm] = [get("auth-type"), get("auth-realm")];
  if (type === undefined) return [];
  const secret = parseNamespacedRef(get("auth-secret") ?? "", ingress.namespace);
  if (type !== "basic") blockLocation(scope, "auth-type", `Envoy supports basic authentication, not ${type}`);
  else if (!mayUseSecret(scope, ingress.namespace, secret))
    blockLocation(scope, "auth-secret", "the annotation must name a Secret that the controller may read");
  else {
    const users = usableUsersSecret(scope, secret);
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
function usableUsersSecret(scope: LocationScope, reference: NamespacedName): NamespacedName | undefined {
  const { controller, location, notes, output } = scope;
  const topic = "auth-secret";
  const secret = controller.lookup("Secret", namespacedName(reference));
  if (secret === undefined) {
    const why = `Secret ${namespacedName(reference)} is not in the input, and Envoy can check only {SHA} passwords`;
    return blockLocation(scope, topic, why, { accept: "its key auth has only hashes of htpasswd -s" })
      ? reference
      : undefined;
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
    blockLocation(scope, topic, users.length === 0 ? `Secret ${namespacedName(reference)} has no users` : why);
    return undefined;
  }
  if (others.length > 0) notes.ask(noteSubject(scope, topic), why, { accept: "these users get 401" }, "blocked");
  else if (!isMap) return reference;
  const copy = { name: joinObjectName(reference.name, "sha"), namespace: reference.namespace };
  const file = `${copy.namespace}/_secrets.yaml`;
  output.add(file, { ...createManifest("Secret", copy), stringData: { auth: `${usable.join("\n")}\n` } });
  notes.add(
    noteSubject(scope, topic),
    "differs",
    `the password hashes are copied to Secret ${namespacedName(copy)}: keep ${file} out of version control`,
  );
  return copy;
}

/** Replaces variables by the placeholders of `forwardAuth`. */
const withPlaceholders = (text: string): string =>
  expandVariables(text, (name) => {
    if (name === "request_method") return "{method}";
    if (name === "request_uri" || name === "escaped_request_uri") return "{path}";
    return hostVariables.includes(name) ? "{host}" : schemeVariables.includes(name) ? "{scheme}" : undefined;
  });

function convertExternalAuth(scope: LocationScope): readonly ConvertedFilter[] {
  const {
    location: { settings },
    notes,
  } = scope;
  const { get } = settings;
  const url = get("auth-url");
  if (url === undefined) return [];
  const target = resolveUrlBackend(scope, url);
  if (typeof target === "string") {
    blockLocation(scope, "auth-url", target);
    return [];
  }
  const signInURL = withPlaceholders(signInUrl(settings) ?? "");
  const hasSignIn = signInURL !== "" && !signInURL.includes("$");
  if (hasSignIn)
    notes.add(
      noteSubject(scope, "auth-signin", "sign-in-encoding"),
      "differs",
      "the return URL in the query is always percent-encoded",
    );
  else if (signInURL !== "")
    blockLocation(scope, "auth-signin", "only the method, scheme, host and URI of the request can be variables in it");
  notes.add(
    noteSubject(scope, "auth-url", "guard-order"),
    "differs",
    "clients get the auth server's own 3xx, 401 and 403 with their bodies. If the server fails, they get 503, not 500. The server is called before IP address lists are checked",
  );
  const method = (["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"] as const).find(
    (each) => each === get("auth-method"),
  );
  if (method !== get("auth-method"))
    blockLocation(scope, "auth-method", `the auth server cannot be called with the method ${get("auth-method")}`, {
      accept: "ask it with GET",
    });
  const responseHeaders = identityHeaders(settings);
  const spec = {
    backendRef: toBackendRef(scope, target.backend, "HTTPFilter"),
    path: target.path,
    ...(target.host && { host: target.host }),
    ...(method && { method }),
    setHeaders: authRequestHeaders(scope),
    ...(responseHeaders.length > 0 && { responseHeaders: [...responseHeaders] }),
    ...(hasSignIn && { signInURL }),
  };
  return [{ purpose: "auth", spec: { forwardAuth: spec } }];
}

/** The headers that `forwardAuth` sets itself. */
const builtInAuthHeader = /^x-(?:original-(?:url|method)|forwarded-(?:host|uri|method|for|proto))$/;

function authRequestHeaders(scope: LocationScope): { name: string; value: string }[] {
  const { get, ingress } = scope.location.settings;
  const headers = new Map([
    ["x-sent-from", "nginx-ingress-controller"],
    ["x-auth-request-redirect", "{path}"],
  ]);
  function set(topic: string, name: string, value: string): void {
    if (builtInAuthHeader.test(name) && value.includes("$")) return;
    if (withPlaceholders(value).includes("$"))
      blockLocation(scope, topic, `the header ${name} for the auth server cannot have the value ${value}`);
    else headers.set(name, withPlaceholders(value));
  }
  set("auth-request-redirect", "x-auth-request-redirect", get("auth-request-redirect") ?? "$request_uri");
  const configMapRef = get("auth-proxy-set-headers");
  const map = scope.controller.lookup(
    "ConfigMap",
    namespacedName(parseNamespacedRef(configMapRef ?? "", ingress.namespace)),
  );
  if (configMapRef !== undefined && map === undefined)
    blockLocation(scope, "auth-proxy-set-headers", `ConfigMap ${configMapRef} is not in the input`);
  for (const [name, value] of dataOf(map)) set("auth-proxy-set-headers", name.toLowerCase(), value);
  for (const statement of parseSnippet("auth-snippet", get("auth-snippet")))
    if (statement.kind === "header" && statement.of === "request")
      set(statement.topic, statement.name, statement.value);
    else
      blockLocation(
        scope,
        statement.topic,
        `cannot import "${get("auth-snippet")}": only proxy_set_header is supported`,
      );
  return [...headers].map(([name, value]) => ({ name, value }));
}
