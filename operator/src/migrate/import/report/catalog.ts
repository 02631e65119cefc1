// Says in the import's report how Gatewright treats each annotation and ConfigMap key of ingress-nginx. These verdicts
// are defaults, for the settings about which the conversion has made no more specific note.
import type { NginxController } from "../nginx/controller.ts";
import { ingressHosts, type NginxConfig } from "../nginx/servers.ts";
import { hasGlobalDefault, type IngressSettings } from "../nginx/settings.ts";
import { parseBytes, parseCount, parseFlag } from "../nginx/values.ts";
import type { ImportNotes, NoteSubject } from "./notes.ts";

type SettingVerdict = readonly [verdict: "same" | "differs" | "no effect" | "decide", message: string];
type VerdictTable = readonly (readonly [RegExp, ...SettingVerdict])[];

/** Builds a table of verdicts. The first row whose pattern matches a setting's name, or `name=value`, applies. */
const buildVerdictTable = (rows: readonly (readonly [string, ...SettingVerdict])[]): VerdictTable =>
  rows.map(([names, ...settingVerdict]) => [new RegExp(`^(?:${names})$`, "s"), ...settingVerdict]);

function findVerdict(rows: VerdictTable, name: string, value = ""): SettingVerdict | undefined {
  const row = rows.find(([names]) => names.test(name) || names.test(`${name}=${value}`));
  return row && [row[1], row[2]];
}

const falsePattern = "(0|f|F|false|False|FALSE)";
const lacksHtmlPageNote = (status: string) => `${status} lacks the HTML page of nginx`;

/** The row for snippets that have `add_header`, or a statement that can make nginx respond to a request itself. */
const snippetRow = (names: string) =>
  [
    String.raw`(${names})-snippet=.*\b(add_header|return|rewrite|deny|internal|location|limit_req|client_max_body_size|\w+_timeout)\b.*`,
    "differs",
    `imported, but add_header applies to every status, and ${lacksHtmlPageNote("a redirect or a refusal")}`,
  ] as const;

const annotationVerdicts = buildVerdictTable([
  ["proxy-body-size=0", "same", "no limit"],
  [
    "proxy-body-size",
    "differs",
    `bodyLimit; the Service may get the start of a chunked body that is too large, and ${lacksHtmlPageNote("the 413")}`,
  ],
  [`(force-)?ssl-redirect=${falsePattern}`, "same", "it adds no redirect"],
  ["(force-)?ssl-redirect", "differs", `the redirect keeps a trailing slash, and ${lacksHtmlPageNote("the redirect")}`],
  [`preserve-trailing-slash=${falsePattern}`, "differs", "the redirect to HTTPS keeps a trailing slash"],
  ["preserve-trailing-slash", "same", "the redirect to HTTPS keeps a trailing slash"],
  ["use-regex", "same", "paths match as in nginx"],
  ["rewrite-target", "differs", "a rewrite; the Service also gets X-Envoy-Original-Path"],
  ["upstream-vhost", "differs", "a rewrite; the Service also gets X-Envoy-Original-Host"],
  [
    "app-root|from-to-www-redirect|(permanent|temporal)-redirect(-code)?",
    "differs",
    `RequestRedirect; ${lacksHtmlPageNote("the redirect")}`,
  ],
  ["proxy-read-timeout", "differs", `an idle timeout for both directions; ${lacksHtmlPageNote("the 504")}`],
  ["proxy-send-timeout", "differs", "proxy-read-timeout limits silence in both directions"],
  ["proxy-connect-timeout", "differs", "a setting of the Service; when the timeout expires, clients get 503, not 504"],
  [
    "backend-protocol=(GRPCS?|grpcs?)",
    "differs",
    "HTTP/2 to the Service, which gets the host in :authority, not in Host",
  ],
  ["proxy-ssl-verify=on", "differs", "a BackendTLSPolicy; if the certificate is invalid, clients get 503, not 502"],
  ["proxy-ssl-server-name=off", "differs", "a BackendTLSPolicy always sends its hostname by SNI"],
  ["backend-protocol|proxy-ssl-(secret|verify|name|server-name)", "same", "settings of the Service"],
  ["auth-tls-verify-depth", "decide", "Envoy admits a client's certificate at any depth below the CA"],
  ["proxy-ssl-(ciphers|protocols|verify-depth)|ssl-prefer-server-ciphers", "differs", "Envoy's default applies"],
  [
    "ssl-ciphers",
    "differs",
    "only ECDHE ciphers with GCM or ChaCha20 are imported, and only if they are named in full; if there are none, the defaults apply",
  ],
  ["cors-allow-(origin|credentials)", "same", "the CORS filter"],
  ["cors-expose-headers", "differs", "the CORS filter lists them without spaces"],
  [
    "enable-cors|cors-(allow-(methods|headers)|max-age)",
    "differs",
    "only preflight responses have this header; lists lose their spaces, and a max age of 0 becomes 1",
  ],
  ["limit-(rps|rpm|burst-multiplier|whitelist|allowlist)", "same", "localRateLimit"],
  ["limit-(connections|rate|rate-after)", "decide", "connections and bandwidth are not limited for each client"],
  ["(white|allow|deny)list-source-range", "differs", `rbac; ${lacksHtmlPageNote("the 403")}`],
  ["satisfy", "same", "the guards of the rule"],
  ["auth-type", "differs", `basicAuth; ${lacksHtmlPageNote("the 401")}`],
  ["auth-(secret|secret-type|realm)", "same", "basicAuth"],
  [
    `auth-always-set-cookie=${falsePattern}`,
    "differs",
    "clients get the auth server's cookies even if the Service returns an error",
  ],
  ["auth-signin(-redirect-param)?", "differs", "forwardAuth; the return URL in the query is always percent-encoded"],
  [
    "auth-(url|response-headers|method|request-redirect|proxy-set-headers|always-set-cookie|snippet)|enable-global-auth",
    "same",
    "forwardAuth",
  ],
  ["auth-cache-(key|duration)", "differs", "the auth server is called for every request"],
  ["proxy-http-version=1\\.0", "differs", "the Service gets HTTP/1.1"],
  ["connection-proxy-header", "differs", "the Service gets no Connection header, and its connections stay open"],
  ["auth-keepalive.*|proxy-http-version", "no effect", "Envoy keeps its connections to backends open"],
  ["auth-tls-(secret|verify-client|match-cn|pass-certificate-to-upstream)", "same", "settings of the listener"],
  ["auth-tls-error-page", "differs", "the TLS handshake fails, so no error page is served"],
  ["ssl-passthrough", "same", "a TLSRoute"],
  [
    "custom-http-errors",
    "differs",
    "errorPages; the default backend gets a GET without the client's headers, and the original status is kept if that backend returns 2xx",
  ],
  ["disable-proxy-intercept-errors", "differs", "Envoy's own errors get no custom page either"],
  ["default-backend", "differs", "it replaces a Service without ready pods only if custom-http-errors has 503"],
  [
    "proxy-request-buffering=on",
    "differs",
    "Envoy streams bodies, so a chunked upload reaches the Service without Content-Length",
  ],
  ["proxy-buffer-size", "differs", "larger response headers are passed on, where nginx returns 502"],
  [
    "proxy-((request-)?buffering|buffers-number|busy-buffers-size|max-temp-file-size)|client-body-buffer-size",
    "no effect",
    "Envoy streams bodies",
  ],
  ["upstream-hash-by", "differs", "Maglev hashing; keys move to other pods once, at the migration"],
  ["upstream-hash-by-subset(-size)?", "differs", "each hash key maps to one pod, not to a subset"],
  ["load-balance", "differs", "round_robin stays; for ewma, Envoy prefers pods with fewer open requests"],
  ["affinity", "differs", "sessionPersistence; every client gets a new pod once"],
  ["session-cookie-expires", "differs", "the cookie has Max-Age instead of Expires"],
  ["session-cookie-(name|path|max-age)", "same", "sessionPersistence"],
  [
    "affinity-(mode|canary-behavior)|session-cookie-change-on-failure",
    "differs",
    "a session keeps its pod for as long as that is ready",
  ],
  ["session-cookie-domain", "differs", "the cookie has no Domain"],
  ["session-cookie-conditional-samesite-none", "differs", "all browsers get the same cookie"],
  [
    "session-cookie-(secure|samesite)",
    "differs",
    "clients.sessionCookies of the MeshConfig applies to all hosts, and gets this attribute only if all Ingresses with affinity set it; over HTTPS the cookie is always Secure",
  ],
  [`service-upstream=${falsePattern}`, "same", "Envoy connects to the pods"],
  ["service-upstream", "differs", "routeTo: ClusterIP, for all routes of the Service"],
  ["server-alias", "same", "routes for these names"],
  [
    "canary",
    "differs",
    "the canary gets requests for its own paths, and fails over to the main Service; in nginx, it also gets requests for the other paths to that Service",
  ],
  ["relative-redirects|use-port-in-redirects", "differs", "redirects are absolute and have no port"],
  ["canary(-by-(header(-value|-pattern)?|cookie)|-weight(-total)?)?", "same", "rules in the route of the main Ingress"],
  ["x-forwarded-prefix|custom-headers", "same", "header changes"],
  ["mirror-target", "differs", "a slow mirror does not slow the request"],
  ["mirror-(host|request-body)", "differs", "the mirror gets the Host and the body of the request"],
  [
    "proxy-next-upstream(-tries|-timeout)?",
    "differs",
    "a request that could not be sent is retried on up to five other pods; a request that timed out is not retried",
  ],
  [
    "proxy-(cookie-(domain|path)|redirect-(from|to))",
    "decide",
    "cookies and redirects of the Service are not changed: configure the application",
  ],
  snippetRow("configuration|server"),
  ["(configuration|server)-snippet", "same", "its statements are imported"],
  ["stream-snippet", "decide", "it is not imported: write a TCPRoute or UDPRoute"],
  ["enable-(modsecurity|owasp-core-rules)|modsecurity-.*", "differs", "Gatewright has no WAF"],
  ["fastcgi-.*", "differs", "Envoy does not support FastCGI"],
  ["enable-access-log", "same", "accessLog.exceptRoutes of the MeshConfig"],
  ["enable-rewrite-log", "differs", "Envoy does not log rewrites; gatewright explain shows them"],
  [".*opentelemetry.*", "differs", "Gatewright sends no traces, but passes their headers on"],
  ["http2-push-preload", "no effect", "browsers no longer support server push"],
]);

const configMapVerdicts = buildVerdictTable([
  [
    "hsts.*|(add|hide|proxy-set)-headers|allow-backend-server-header|proxy-add-original-uri-header|compute-full-forwarded-for",
    "same",
    "header changes",
  ],
  ["block-(cidrs|user-agents|referers)", "differs", `applied to every rule; ${lacksHtmlPageNote("the 403")}`],
  snippetRow("http|server|location"),
  [
    "no-(auth|tls-redirect)-locations|http-redirect-code|limit-req-status-code|(http|server|location)-snippet",
    "same",
    "applied to every rule",
  ],
  [
    "use-(forwarded-headers|proxy-protocol)|enable-(real-ip|underscores-in-headers)|proxy-real-ip-cidr|ssl-protocols|keep-alive|disable-(http-)?access-log",
    "same",
    "a setting of the MeshConfig",
  ],
  [`(use-gzip|enable-brotli|server-tokens|use-geoip2)=${falsePattern}`, "same", "it is off"],
  [
    "use-gzip|enable-brotli",
    "differs",
    "compression on the listeners, with Envoy's default level, and Envoy's default content types unless the ConfigMap lists some",
  ],
  [
    "use-geoip2",
    "differs",
    "request headers with the country code or the ASN use geoIP; other variables have no value",
  ],
  ["upstream-keepalive-time", "same", "maxConnectionAge of each ServicePolicy"],
  [
    "ssl-session-(cache|tickets)",
    "differs",
    "Envoy resumes no TLS sessions if both the session cache and tickets are off, and otherwise uses both",
  ],
  ["server-tokens", "differs", "responses have no Server header"],
  ["(gzip|brotli)-(types|min-length)", "same", "compression on the listeners"],
  [
    "allow-(snippet-annotations|cross-namespace-resources)|annotations?-.*|global-allowed-response-headers",
    "same",
    "it decides what is imported",
  ],
  [
    "large-client-header-buffers|client-header-buffer-size|http2-max-(field|header)-size",
    "differs",
    "the headers of a request can total 128 KiB",
  ],
  ["forwarded-.*-header", "decide", "Envoy reads only X-Forwarded-For and X-Forwarded-Host"],
  ["main-snippet", "decide", "it is not imported"],
  [
    "(max-)?worker-.*|.*-hash-(max|bucket)-size|.*keep-?alive-.*|reuse-port|lua-.*|enable-(multi-accept|aio-write|serial-reloads)|error-log-.*|nginx-status-.*|strict-validate-path-type",
    "no effect",
    "it tunes nginx itself",
  ],
  [
    "(ssl|gzip|brotli|http2|client|otel|otlp|syslog|geoip2|bind|grpc|limit|debug|proxy-(stream|protocol|ssl))-.*|.*log-.*|.*-log|(enable|disable|use|generate|ignore|retry|default)-.*",
    "differs",
    "it is not imported, and Gatewright's default applies",
  ],
]);

const guardAnnotations = /^(?:auth-(?:type|url|tls-secret)|\w+list-source-range|ssl-passthrough|enable-modsecurity)$/;

/** Annotations that need another one. */
const prerequisites: readonly (readonly [RegExp, string])[] = [
  [/^cors-/, "enable-cors"],
  [/^canary-/, "canary"],
  [/^(?:session-cookie|affinity)-/, "affinity"],
  [/^auth-(?:secret|realm)/, "auth-type"],
  [/^auth-tls-/, "auth-tls-secret"],
  [/^auth-(?:signin|response|method|request|proxy|always|cache|snippet)/, "auth-url"],
  [/^x-forwarded-prefix$/, "rewrite-target"],
  [/^mirror-/, "mirror-target"],
  [/^(?:enable-owasp|modsecurity)-/, "enable-modsecurity"],
];

function invalidValueReason(name: string, value: string): string | undefined {
  if (value === "") return "it is empty";
  if (/^proxy-\w+-timeout$|^limit-rp[sm]$|^canary-weight/.test(name) && parseCount(value) === undefined)
    return "the controller takes only a whole number";
  if (name === "proxy-body-size" && parseBytes(value) === undefined)
    return "the controller takes only a size such as 8m";
  if (/^(?:limit|proxy-cookie|proxy-redirect)-/.test(name) && /^(?:0|off)$/.test(value)) return "it is off";
  return /^(?:enable-(?:cors|modsecurity)|canary|ssl-passthrough|from-to-www-redirect)$/.test(name) && !parseFlag(value)
    ? "it is off"
    : undefined;
}

function ignoredSettingReason(name: string, settings: IngressSettings, { servers }: NginxConfig): string | undefined {
  const { get, isOn, ingress } = settings;
  if (isOn("canary") && !name.startsWith("canary")) return "a canary has the settings of its main Ingress";
  const needed = prerequisites.find(([names]) => names.test(name))?.[1];
  if (needed !== undefined && (get(needed) === undefined || parseFlag(get(needed)) === false))
    return `${needed} is not set`;
  if (name === "rewrite-target" && ingress.rules.every(({ paths }) => paths.every(({ path }) => path === get(name))))
    return `the path is ${get(name)}`;
  if (name.startsWith("proxy-ssl-") && !/^(?:HTTP|GRPC)S$/i.test(get("backend-protocol") ?? ""))
    return "backend-protocol is not HTTPS or GRPCS";
  const isOutranked = (host: string) => servers.get(host)?.members.find(({ own }) => own.has(name)) !== settings;
  return /^(?:server-|auth-tls-|ssl-ciphers)/.test(name) && ingressHosts(ingress).every(isOutranked)
    ? "an older Ingress of the host sets it"
    : undefined;
}

function noteSetting(
  notes: ImportNotes,
  subject: NoteSubject,
  value: string,
  settingVerdict: SettingVerdict | undefined,
  ignored?: string,
): void {
  const [verdict, message] = settingVerdict ?? ["no effect", "ingress-nginx has no such setting"];
  const why = settingVerdict && (invalidValueReason(subject.topic, value) ?? ignored);
  const quote =
    subject.topic.endsWith("-snippet") && verdict !== "same" && !message.startsWith("imported")
      ? `"${value.replaceAll(/\s+/g, " ")}": `
      : "";
  if (why !== undefined) notes.add(subject, "no effect", why);
  else if (verdict === "decide") notes.confirm(subject, quote + message);
  else notes.add(subject, verdict, quote + message);
}

export function noteAnnotations(settings: IngressSettings, nginx: NginxConfig, notes: ImportNotes): void {
  const { ingress: source, own } = settings;
  const { prefix, hasWorkload } = nginx.controller;
  const hosts = ingressHosts(source);
  for (const [topic, value] of own)
    if (!notes.has(source, topic))
      noteSetting(
        notes,
        { source, topic, hosts },
        value,
        findVerdict(annotationVerdicts, topic, value),
        ignoredSettingReason(topic, settings, nginx),
      );
  for (const topic of source.annotations.keys().filter((each) => !each.startsWith(prefix))) {
    const name = topic.replace(/.*\//, "");
    if (!/nginx|^ingress\./.test(topic) && !findVerdict(annotationVerdicts, name)) continue;
    const message = `the controller reads annotations that begin with ${prefix}`;
    if (hasWorkload || own.has(name) || !guardAnnotations.test(name))
      notes.add({ source, topic, hosts }, "no effect", message);
    else
      notes.confirm({ source, topic, hosts }, `it is not imported: ${message}, unless its Deployment says otherwise`);
  }
}

export function noteGlobalKeys({ config, configMap: source }: NginxController, notes: ImportNotes): void {
  for (const [topic, value] of config) {
    if (source === undefined || notes.has(source, topic)) continue;
    const isShared =
      hasGlobalDefault(topic) ||
      /^(?:global-auth-|ssl-ciphers|stream-snippet|modsecurity|client-body-buffer)|opentelemetry/.test(topic);
    noteSetting(
      notes,
      { source, topic },
      value,
      isShared
        ? findVerdict(annotationVerdicts, topic.replace("global-", ""), value)
        : findVerdict(configMapVerdicts, topic, value),
    );
  }
}
