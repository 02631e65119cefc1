// What the annotations of an Ingress and the controller's ConfigMap mean for its paths.
// https://kubernetes.github.io/ingress-nginx/user-guide/nginx-configuration/annotations/
import { formatPlaceholder } from "@gatewright/crd-types/internal";
import { escapeRegex } from "../../../core/regex/index.ts";
import { dataOf, namespacedName } from "../input/objects.ts";
import { unfilledUsesIn } from "../input/placeholders.ts";
import type { NginxController } from "./controller.ts";
import type { Ingress } from "./ingress.ts";
import {
  type NginxHeaderEdit,
  type NginxStatement,
  parseSnippet,
  patternForOperator,
  statementsOfKind,
} from "./snippet.ts";
import { normalizeCidr, parseBytes, parseCount, parseFlag, parseList, parseNamespacedRef } from "./values.ts";

/** Returns an annotation, or its default from the ConfigMap. */
type SettingReader = (name: string) => string | undefined;

export type RateLimit = {
  readonly topic: string;
  readonly requests: number;
  readonly per: "1s" | "1m";
  readonly burst: number;
};

export type IngressSettings = {
  readonly ingress: Ingress;
  /** The Ingress's annotations for this controller, without the prefix. */
  readonly own: ReadonlyMap<string, string>;
  readonly get: SettingReader;
  readonly isOn: (name: string, byDefault?: boolean) => boolean;
  /** The statements from snippets, address lists, header maps and redirects, in the order in which nginx runs them. */
  readonly statements: readonly NginxStatement[];
  /** 0 means no limit. */
  readonly maxBodyBytes: number;
  readonly idleSeconds: number;
  readonly limits: readonly RateLimit[];
};

/** Annotations whose default the ConfigMap sets under the same name. */
export const hasGlobalDefault = (name: string): boolean =>
  /^(?:proxy-(?!ssl|set|real|add|stream|headers|protocol).*|(?:force-)?ssl-redirect|(?:white|deny)list-source-range|custom-http-errors|load-balance|upstream-hash-by.*|limit-rate.*|enable-modsecurity|preserve-trailing-slash|use-port-in-redirects|relative-redirects|service-upstream|disable-proxy-intercept-errors)$/.test(
    name,
  );

export const annotationsFor = ({ annotations }: Ingress, { prefix }: NginxController): ReadonlyMap<string, string> =>
  new Map(
    [...annotations].flatMap(([name, value]) =>
      name.startsWith(prefix) ? [[name.slice(prefix.length), value.trim()]] : [],
    ),
  );

export function parseSettings(
  ingress: Ingress,
  annotationValues: ReadonlyMap<string, string>,
  controller: NginxController,
): IngressSettings {
  const { config } = controller;
  const snippet = [
    ...parseSnippet("configuration-snippet", annotationValues.get("configuration-snippet")),
    ...parseSnippet("location-snippet", config.get("location-snippet")),
  ];
  const implied = new Map(statementsOfKind(snippet, "annotation").map(({ name, value }) => [name, value]));
  const hasGlobalAuth =
    !annotationValues.get("auth-url") && parseFlag(annotationValues.get("enable-global-auth")) !== false;
  const get: SettingReader = (name) =>
    implied.get(name) ||
    (hasGlobalAuth && name.startsWith("auth-") && config.get(`global-${name}`)) ||
    annotationValues.get(name) ||
    (hasGlobalDefault(name) && config.get(name)?.trim()) ||
    undefined;
  const parsed = <T>(name: string, parse: (text?: string) => T | undefined) =>
    parse(get(name)) ?? (hasGlobalDefault(name) ? parse(config.get(name)) : undefined);
  const allowlist = annotationValues.get("allowlist-source-range")
    ? "allowlist-source-range"
    : "whitelist-source-range";
  const zoneLimits = statementsOfKind(snippet, "limit").map((limit) => zoneLimit(limit, controller));
  return {
    ingress,
    own: annotationValues,
    get,
    isOn: (name, byDefault = false) => parsed(name, parseFlag) ?? byDefault,
    statements: [
      ...addressListStatements("denylist-source-range", get, false),
      ...addressListStatements(allowlist, get, true),
      ...emptyAddressLists(annotationValues),
      ...unfilledSettings(ingress, annotationValues, controller),
      ...snippet,
      ...zoneLimits.filter((limit) => "kind" in limit),
      ...customHeaders(get("custom-headers"), ingress, controller),
      ...redirectStatements(get),
    ],
    maxBodyBytes: parsed("proxy-body-size", parseBytes) ?? 1024 ** 2,
    idleSeconds: parseCount(get("proxy-read-timeout")) ?? defaultIdleSeconds(controller),
    limits: [
      ...limitOf("limit-rps", "1s", get),
      ...limitOf("limit-rpm", "1m", get),
      ...zoneLimits.filter((limit) => "per" in limit),
    ],
  };
}

/** What the ConfigMap adds to every host. */
export function globalStatements(controller: NginxController): readonly NginxStatement[] {
  const get: SettingReader = (name) => controller.config.get(name) || undefined;
  const blocked = (topic: string, variable: string) =>
    parseList(get(topic)).map((entry): NginxStatement => {
      const [, operator, text = ""] = /^"?(~\*?)?(.*?)"?$/s.exec(entry) ?? [];
      const pattern = operator === undefined ? `(?i)^${escapeRegex(text)}$` : patternForOperator(operator, text);
      return { kind: "denial", topic, status: 403, when: { variable, pattern } };
    });
  return [
    ...addressListStatements("block-cidrs", get, false),
    ...blocked("block-user-agents", "http_user_agent"),
    ...blocked("block-referers", "http_referer"),
    ...parseList(get("hide-headers")).map((name) => headerStatement("hide-headers", "response", name, "")),
    ...configMapHeaders("add-headers", "response", get("add-headers"), controller),
    ...configMapHeaders("proxy-set-headers", "request", get("proxy-set-headers"), controller),
    ...parseSnippet("http-snippet", get("http-snippet")),
    ...parseSnippet("server-snippet", get("server-snippet")),
  ];
}

function addressListStatements(topic: string, get: SettingReader, allows: boolean): readonly NginxStatement[] {
  const rules = parseList(get(topic)).map((text): NginxStatement => {
    const range = normalizeCidr(text);
    return range === undefined
      ? { kind: "unknown", topic, text, mayGuard: true, advice: "write an IP address or a range such as 10.0.0.0/8" }
      : { kind: "address", topic, allows, range };
  });
  return allows && get(topic) !== undefined
    ? [...rules, { kind: "address", topic, allows: false, range: "all" }]
    : rules;
}

/**
 * A statement that blocks the location, for each address list that is empty, as when a chart lacks a value.
 * ingress-nginx refuses all requests in that case.
 */
function emptyAddressLists(annotationValues: IngressSettings["own"]): readonly NginxStatement[] {
  const advice = "the list is empty, so nginx returns 503; fill it or remove the annotation";
  return [
    "denylist-source-range",
    ...(annotationValues.get("whitelist-source-range") ? [] : ["allowlist-source-range"]),
  ]
    .filter((topic) => annotationValues.get(topic) === "")
    .map((topic) => ({ kind: "unknown", topic, text: topic, mayGuard: true, advice }));
}

/**
 * A statement that blocks the location, for each placeholder that is left in a file. As text, `${WAF}` would read as
 * "off", and a path with one would not be the path that its guards are meant for.
 */
function unfilledSettings(
  ingress: Ingress,
  annotationValues: IngressSettings["own"],
  { config, configMap }: NginxController,
): readonly NginxStatement[] {
  const defaults = configMap?.locate ? [...config].filter(([name]) => hasGlobalDefault(name)) : [];
  const own = ingress.locate ? [...annotationValues, ["rules", ingress.value["spec"]] as const] : [];
  const advice = "it has no value; give it one with --values";
  return [...new Map<string, unknown>([...defaults, ...own])].flatMap(([topic, value]) =>
    unfilledUsesIn({ value }).map(
      ({ name }) => ({ kind: "unknown", topic, text: formatPlaceholder(name), mayGuard: true, advice }) as const,
    ),
  );
}

const headerStatement = (topic: string, of: NginxHeaderEdit["of"], name: string, value: string): NginxStatement => ({
  kind: "header",
  topic,
  of,
  name: name.toLowerCase(),
  value: value.trim(),
});

function configMapHeaders(
  topic: string,
  of: NginxHeaderEdit["of"],
  key: string | undefined,
  { lookup }: NginxController,
): readonly NginxStatement[] {
  if (key === undefined) return [];
  const map = lookup("ConfigMap", key);
  if (map === undefined)
    return [{ kind: "unknown", topic, text: key, mayGuard: false, advice: "add this ConfigMap to the input" }];
  return [...dataOf(map)].map(([name, value]) => headerStatement(topic, of, name, value));
}

function customHeaders(
  name: string | undefined,
  { namespace }: Ingress,
  controller: NginxController,
): readonly NginxStatement[] {
  const allowed = parseList(controller.config.get("global-allowed-response-headers")?.toLowerCase());
  const advice = "nginx returns 503, because global-allowed-response-headers lacks this header";
  return configMapHeaders(
    "custom-headers",
    "response",
    name && namespacedName(parseNamespacedRef(name, namespace)),
    controller,
  ).map((each) => {
    if (each.kind !== "header") return each;
    if (!allowed.includes(each.name))
      return { kind: "unknown", topic: each.topic, text: each.name, mayGuard: true, advice };
    // The controller escapes variables in these values by means of this variable, which it defines itself.
    return { ...each, value: each.value.replaceAll("$", "${literal_dollar}") };
  });
}

function redirectStatements(get: SettingReader): readonly NginxStatement[] {
  const [topic, defaultStatus, highest] = get("temporal-redirect")
    ? ["temporal-redirect", 302, 307]
    : ["permanent-redirect", 301, 308];
  const target = get(topic);
  const configuredStatus = parseCount(get(`${topic}-code`)) ?? 0;
  const status = configuredStatus >= 300 && configuredStatus <= highest ? configuredStatus : defaultStatus;
  return target === undefined ? [] : [{ kind: "rewrite", topic, pattern: "^", target, status, keepsQuery: false }];
}

function limitOf(topic: string, per: RateLimit["per"], get: SettingReader): readonly RateLimit[] {
  const requests = parseCount(get(topic)) ?? 0;
  return requests === 0
    ? []
    : [{ topic, requests, per, burst: requests * (parseCount(get("limit-burst-multiplier")) || 5) }];
}

function zoneLimit(
  { topic, zone, burst }: Extract<NginxStatement, { kind: "limit" }>,
  { config }: NginxController,
): RateLimit | NginxStatement {
  const definition = new RegExp(
    String.raw`limit_req_zone\s+\$(?:binary_)?remote_addr\s+zone=${escapeRegex(zone)}:\w+\s+rate=(\d+)r/([sm])`,
  );
  const [, rate, unit] = definition.exec(config.get("http-snippet") ?? "") ?? [];
  if (rate !== undefined) return { topic, requests: Number(rate), per: unit === "s" ? "1s" : "1m", burst };
  const advice = "http-snippet has no such zone by client address: write an HTTPFilter with localRateLimit";
  return { kind: "unknown", topic, text: `limit_req zone=${zone}`, mayGuard: false, advice };
}

export function corsSettingsOf({ get, isOn }: IngressSettings) {
  if (!isOn("enable-cors")) return undefined;
  const defaultAllowHeaders =
    "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization";
  const listOrAll = (text: string) => (parseList(text).includes("*") ? ["*"] : parseList(text));
  return {
    allowOrigins: listOrAll(get("cors-allow-origin") ?? "*"),
    allowCredentials: isOn("cors-allow-credentials", true),
    allowMethods: listOrAll(get("cors-allow-methods")?.toUpperCase() ?? "GET, PUT, POST, DELETE, PATCH, OPTIONS"),
    allowHeaders: listOrAll(get("cors-allow-headers") ?? defaultAllowHeaders),
    exposeHeaders: parseList(get("cors-expose-headers")),
    maxAge: parseCount(get("cors-max-age")) ?? 1_728_000,
  };
}

/**
 * The URL of the sign-in page, with the query parameter that leads back to the requested page. It may contain variables
 * of nginx.
 */
export function signInUrl({ get }: IngressSettings): string | undefined {
  const url = get("auth-signin");
  const parameter = get("auth-signin-redirect-param") ?? "rd";
  if (url === undefined || new URLSearchParams(url.split("?")[1]).get(parameter)) return url;
  return `${url}${url.includes("?") ? "&" : "?"}${parameter}=$scheme://$http_host$escaped_request_uri`;
}

/** The share of requests that a canary gets by weight. */
export function canaryShare({ get }: IngressSettings): { readonly weight: number; readonly total: number } {
  const total = Math.max(100, parseCount(get("canary-weight-total")) ?? 100);
  return { weight: Math.min(total, parseCount(get("canary-weight")) ?? 0), total };
}

/**
 * The mode of `auth-tls-verify-client`. For a value that it does not know, the controller requires a client
 * certificate.
 */
export const clientVerificationMode = ({ get }: IngressSettings) =>
  (["off", "optional", "optional_no_ca"] as const).find((mode) => mode === get("auth-tls-verify-client")) ?? "on";

export const defaultIdleSeconds = ({ config }: NginxController): number =>
  parseCount(config.get("proxy-read-timeout")) ?? 60;

/**
 * The headers of the authentication server's response that are passed to the Service. Set-Cookie is left out, because
 * it goes to the client.
 */
export const identityHeaders = ({ get }: IngressSettings): readonly string[] =>
  parseList(get("auth-response-headers")?.toLowerCase()).filter((name) => name !== "set-cookie");
