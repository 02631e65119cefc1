// Converts the annotations of ingress-nginx for limits, timeouts, CORS, mirrors, error pages, sessions and retries.
import { errorPageBackendOf } from "../nginx/servers.ts";
import { corsSettingsOf, defaultIdleSeconds, type RateLimit } from "../nginx/settings.ts";
import { normalizeCidr, parseCount, parseList } from "../nginx/values.ts";
import { resolveUrlBackend, toBackendRef } from "./backends.ts";
import { convertCache } from "./cache.ts";
import { type ConvertedFilter, formatSeconds, type LocationScope, noteSubject, type RuleBody } from "./scope.ts";

export const trafficFilters = (scope: LocationScope): readonly ConvertedFilter[] =>
  [convertNginxRateLimit, convertBodyLimit, convertIdleTimeout, convertMirror, convertErrorPages, convertCache].flatMap(
    (convert) => convert(scope) ?? [],
  );

function convertBodyLimit({
  location: {
    settings: { maxBodyBytes },
  },
}: LocationScope): ConvertedFilter | undefined {
  if (maxBodyBytes === 0) return undefined;
  const maxSize = maxBodyBytes % 1024 ** 2 === 0 ? `${maxBodyBytes / 1024 ** 2}Mi` : String(maxBodyBytes);
  return { purpose: "body", spec: { bodyLimit: { maxSize } } };
}

function convertIdleTimeout({
  location: {
    settings: { idleSeconds },
  },
  controller,
}: LocationScope): ConvertedFilter | undefined {
  return idleSeconds === defaultIdleSeconds(controller)
    ? undefined
    : { purpose: "idle", spec: { idleTimeout: formatSeconds(idleSeconds) } };
}

function convertNginxRateLimit(scope: LocationScope): ConvertedFilter | undefined {
  const { location, controller, notes } = scope;
  const { limits, get } = location.settings;
  const perMinute = ({ requests, per }: RateLimit) => (per === "1s" ? requests * 60 : requests);
  const [limit, ...others] = limits.toSorted((left, right) => perMinute(left) - perMinute(right));
  if (limit === undefined) return undefined;
  const { topic, requests, per, burst } = limit;
  for (const other of others)
    notes.confirm(
      noteSubject(scope, other.topic),
      `a rule has one rate limit, so only the lower rate of ${topic} applies`,
    );
  notes.add(
    noteSubject(scope, topic),
    "differs",
    "each rule has its own counter; nginx counts all paths of an Ingress together",
  );
  const exempt = parseList(get("limit-allowlist") ?? get("limit-whitelist")).flatMap(
    (range) => normalizeCidr(range) ?? [],
  );
  const status = parseCount(controller.config.get("limit-req-status-code")) ?? 503;
  // nginx has a separate counter for each IPv6 address.
  const perClient = { ...(exempt.length > 0 && { exempt }), ipv6PrefixLength: 128 };
  return {
    purpose: "rate",
    spec: {
      localRateLimit: { requests, per, burst: burst + 1, status, perClient },
    },
  };
}

const corsMethods = ["GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH", "*"] as const;

export function corsFilters(scope: LocationScope): readonly ConvertedFilter[] {
  const {
    location: { settings },
    notes,
  } = scope;
  const configured = corsSettingsOf(settings);
  if (configured === undefined) return [];
  const subject = noteSubject(scope, settings.own.has("enable-cors") ? "enable-cors" : "configuration-snippet", "cors");
  const allowOrigins = configured.allowOrigins.filter((origin) =>
    /^(?:\*|https?:\/\/(?:\*\.)?[a-z0-9.-]+(?::\d+)?)$/i.test(origin),
  );
  const allowMethods = corsMethods.filter((method) => configured.allowMethods.includes(method));
  const unsupported = new Set([...configured.allowOrigins, ...configured.allowMethods]).difference(
    new Set([...allowOrigins, ...allowMethods]),
  );
  if (unsupported.size > 0) notes.confirm(subject, `the CORS filter cannot allow ${[...unsupported].join(", ")}`);
  const allowsAnyOrigin = allowOrigins.includes("*");
  notes.add(
    subject,
    "differs",
    `Envoy answers preflights with 200 instead of 204, passes other OPTIONS requests on, and returns the request's origin instead of *${allowsAnyOrigin ? "; credentials are off, because browsers reject them with the origin *" : ""}`,
  );
  if (allowOrigins.some((origin) => origin.includes("*.")))
    notes.add(subject, "differs", "* in an origin matches any number of DNS labels; in nginx it matches only one");
  const cors = {
    allowOrigins,
    allowMethods,
    allowHeaders: [...configured.allowHeaders],
    ...(configured.exposeHeaders.length > 0 && { exposeHeaders: [...configured.exposeHeaders] }),
    // Envoy echoes the origin instead of `*`, so credentials would be allowed for every site.
    ...(configured.allowCredentials && !allowsAnyOrigin && { allowCredentials: true }),
    maxAge: Math.max(1, configured.maxAge),
  };
  return allowOrigins.length === 0 ? [] : [{ type: "CORS", cors }];
}

function convertMirror(scope: LocationScope): ConvertedFilter | undefined {
  const topic = "mirror-target";
  const configured = scope.location.settings.get(topic);
  if (configured === undefined) return undefined;
  const origin = /^(https?:\/\/[^/$]+)\/?(?:\$request_uri)$/.exec(configured)?.[1];
  const target =
    origin === undefined
      ? "a mirror gets the path of the request, so the URL must be a host and $request_uri"
      : resolveUrlBackend(scope, origin, topic);
  if (typeof target !== "string")
    return { type: "RequestMirror", requestMirror: { backendRef: toBackendRef(scope, target.backend) } };
  scope.notes.confirm(noteSubject(scope, topic), `requests are not mirrored: ${target}`);
  return undefined;
}

function convertErrorPages(scope: LocationScope): ConvertedFilter | undefined {
  const {
    location: { settings, backend },
    controller,
    notes,
  } = scope;
  const statuses = parseList(settings.get("custom-http-errors")).flatMap((status) => parseCount(status) ?? []);
  if (statuses.length === 0 || settings.isOn("disable-proxy-intercept-errors")) return undefined;
  const errorPageBackend = errorPageBackendOf(settings, controller);
  if (errorPageBackend === undefined) {
    notes.confirm(
      noteSubject(scope, "custom-http-errors"),
      "there is no default backend to serve the error pages, so clients get the errors of the Service",
    );
    return undefined;
  }
  const { namespace, name } = settings.ingress;
  const headers = {
    "x-namespace": namespace,
    "x-ingress-name": name,
    "x-service-name": backend?.name,
    "x-service-port": backend?.port,
  };
  const setHeaders = Object.entries(headers).map(([header, value]) => ({ name: header, value: String(value) }));
  return {
    purpose: "errors",
    spec: { errorPages: { backendRef: toBackendRef(scope, errorPageBackend, "HTTPFilter"), statuses, setHeaders } },
  };
}

/** The fields of a rule that only the experimental channel has. */
export const experimentalFields = (scope: LocationScope): Omit<RuleBody, "filters"> => ({
  ...convertSessionAffinity(scope),
  ...retry(scope),
});

function convertSessionAffinity(scope: LocationScope): Pick<RuleBody, "sessionPersistence"> {
  const { location, server, options, notes } = scope;
  const { get } = location.settings;
  if (get("affinity") !== "cookie") return {};
  if (options.channel === "standard") {
    notes.confirm(
      noteSubject(scope, "affinity", "no-session"),
      "the standard channel has no session persistence, so the requests of a client go to any pod",
    );
    return {};
  }
  const path =
    get("session-cookie-path") ?? (server.isRegex || location.type === "ImplementationSpecific" ? "/" : location.path);
  const cookie = { name: get("session-cookie-name") ?? "INGRESSCOOKIE", path };
  const seconds = parseCount(get("session-cookie-max-age") ?? get("session-cookie-expires"));
  return {
    sessionPersistence: seconds
      ? { type: "Cookie", absoluteTimeout: formatSeconds(seconds), cookie: { ...cookie, lifetimeType: "Permanent" } }
      : { type: "Cookie", cookie },
  };
}

/** Converts `proxy-next-upstream`. Even without `retry`, Gatewright tries another pod if a request was not sent. */
function retry(scope: LocationScope): Pick<RuleBody, "retry"> {
  const { get } = scope.location.settings;
  const topic = "proxy-next-upstream";
  const codes = [...new Set(get(topic)?.match(/(?<=http_)[45]\d\d/g))].map(Number);
  const attempts = (parseCount(get(`${topic}-tries`)) || 3) - 1;
  if (codes.length === 0 || attempts === 0) return {};
  if (scope.options.channel === "standard") {
    scope.notes.add(
      noteSubject(scope, topic),
      "differs",
      `the standard channel has no retries, so clients get ${codes.join(", ")} from the first pod`,
    );
    return {};
  }
  const choices = { retry: "retry them, for all methods", accept: "do not retry them" };
  const isWanted =
    get(topic)?.includes("non_idempotent") ||
    scope.notes.ask(
      noteSubject(scope, topic),
      `a retry after ${codes.join(", ")} would repeat POST requests too`,
      choices,
    ) === "retry";
  return isWanted ? { retry: { codes, attempts } } : {};
}
