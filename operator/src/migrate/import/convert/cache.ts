// Converts nginx's cache directives to our `cache` filter:
// https://nginx.org/en/docs/http/ngx_http_proxy_module.html#proxy_cache
import { statementsAt } from "../nginx/locations.ts";
import { type NginxStatement, statementsOfKind } from "../nginx/snippet.ts";
import { type ConvertedFilter, formatSeconds, type LocationScope, noteSubject } from "./scope.ts";

/** The variables of nginx whose values the key of our `cache` filter already includes. */
const cacheKeyVariables =
  /\$\{?(?:scheme|host|http_host|proxy_host|server_name|request_method|request_uri|uri|is_args|args|query_string)\b/g;

/** Whether a statement limits what nginx caches, or who shares a response. Our filter would ignore that limit. */
function restrictsCaching(statement: NginxStatement): boolean {
  if (statement.kind === "unknown") return /proxy_(?:no_)?cache/.test(statement.text);
  // nginx decides what to store before it changes response headers, but our filter decides afterwards.
  if (statement.kind === "header")
    return statement.of === "response" && /^(?:cache-control|expires|vary|set-cookie)$/.test(statement.name);
  if (statement.kind !== "cache") return false;
  const { name, args } = statement;
  return name === "proxy_cache_key"
    ? args.join().replaceAll(cacheKeyVariables, "").includes("$")
    : name === "proxy_no_cache" ||
        name === "proxy_cache_bypass" ||
        (name === "proxy_cache" && args.join().includes("$"));
}

const unitSeconds: Readonly<Record<string, number>> = {
  m: 60,
  h: 3600,
  d: 86_400,
  w: 604_800,
  M: 2_592_000,
  y: 31_536_000,
};

/** Converts a time of nginx, such as `1h30m`, to seconds. Returns undefined for any other text. */
const parseNginxSeconds = (text = ""): number | undefined =>
  /^(?:\d+[smhdwMy])*\d*$/.test(text) && text !== ""
    ? [...text.matchAll(/(\d+)(\w?)/g)].reduce(
        (sum, [, count, unit = ""]) => sum + Number(count) * (unitSeconds[unit] ?? 1),
        0,
      )
    : undefined;

export function convertCache(scope: LocationScope): ConvertedFilter | undefined {
  const { server, location, notes } = scope;
  const { get, statements: locationStatements } = location.settings;
  const statements = statementsAt(server, location);
  const directivesNamed = (name: string, among = statements) =>
    statementsOfKind(among, "cache").filter((each) => each.name === name);
  const zone = directivesNamed("proxy_cache").at(-1);
  if (zone === undefined || zone.args[0] === "off") return undefined;
  const subject = noteSubject(scope, zone.topic);
  if (get("proxy-buffering") !== "on") {
    notes.add(subject, "differs", "proxy_cache is left out: without proxy-buffering, nginx stores nothing either");
    return undefined;
  }
  if (statements.some(restrictsCaching)) {
    notes.confirm(
      subject,
      "proxy_cache is left out, because snippets restrict caching, extend the cache key, or change the headers that control caching: make the Service send Cache-Control and Vary, and add an HTTPFilter with cache",
    );
    return undefined;
  }
  // A location inherits its server's cache times only if it sets none itself.
  const times = directivesNamed(
    "proxy_cache_valid",
    directivesNamed("proxy_cache_valid", locationStatements).length > 0 ? locationStatements : statements,
  );
  const time =
    times.find(({ args }) => args.length === 1 || args.includes("200")) ??
    times.find(({ args }) => args.includes("any"));
  const seconds = parseNginxSeconds(time?.args.at(-1));
  notes.add(
    subject,
    "differs",
    `proxy_cache becomes cache, in memory and without stale responses; requests with credentials or cookies share only public responses${seconds ? ", and the cache time for 200 also applies to 301 and 404" : ""}`,
  );
  const hasLogin = (get("auth-type") ?? get("auth-url")) !== undefined;
  return {
    purpose: "cache",
    spec: {
      cache: { ...(seconds && { defaultTTL: formatSeconds(seconds) }), ...(hasLogin && { afterLogin: "SharePublic" }) },
    },
  };
}
