// Builds `except` of an HTTPFilter, by which requests skip it, for the routes and rules whose own Envoy Gateway policy
// replaces the filter. An exception can name a route but no rule, so a rule is excepted by its hosts and paths.
import type { Fields } from "../../../core/lib/index.ts";
import { coversHostname } from "../../../gatewayapi/index.ts";
import { createManifest } from "../convert/output.ts";
import { findAdmissionError } from "./conversion.ts";
import { type SpecField, withoutUndefined } from "./field.ts";

/** The requests of one match of a rule. */
export type MatchScope = {
  readonly rule: SpecField;
  readonly hostnames: readonly string[];
  readonly type: string;
  readonly path: string;
  readonly method: string | undefined;
  /** Whether an exception can express all conditions of the match. */
  readonly isPlain: boolean;
  /** Set if the whole route skips a filter: the name of the route that the new Gateway serves. */
  readonly routeName?: string;
};

function pathOf(match: SpecField): Pick<MatchScope, "type" | "path"> {
  if (match.source.kind !== "GRPCRoute")
    return { type: match.at("path.type").text ?? "PathPrefix", path: match.at("path.value").text ?? "/" };
  const [service, method] = [match.at("method.service").text, match.at("method.method").text];
  if (match.at("method.type").text === "RegularExpression" || (service === undefined && method !== undefined))
    return { type: "RegularExpression", path: `/(?:${service ?? "[^/]+"})/(?:${method ?? "[^/]+"})` };
  return {
    type: method === undefined ? "PathPrefix" : "Exact",
    path: `/${[service ?? [], method ?? []].flat().join("/")}`,
  };
}

export function matchScopesOf(rule: SpecField, hostnames: readonly string[]): readonly MatchScope[] {
  const { items } = rule.at("matches");
  return (items.length > 0 ? items : [rule.at("matches")]).map((match) => ({
    rule,
    hostnames,
    ...pathOf(match),
    method: match.at("method").text,
    isPlain: match.at("headers").items.length + match.at("queryParams").items.length === 0,
  }));
}

const exceptionFor = ({ hostnames, type, path, method }: MatchScope): Fields =>
  withoutUndefined({
    hostnames: hostnames.includes("*") ? undefined : hostnames,
    path: type === "PathPrefix" && path === "/" && !hostnames.includes("*") ? undefined : { type, value: path },
    methods: method && [method],
  });

/** The entries of `except` for these matches. One entry names all the routes that skip the filter as a whole. */
export function exceptionsFor(scopes: readonly MatchScope[]): readonly Fields[] {
  const { named = [], others = [] } = Object.groupBy(scopes, ({ routeName }) => (routeName ? "named" : "others"));
  const routes = [...new Map(named.map(({ rule: { source }, routeName }) => [source, routeName]))].map(
    ([{ kind, namespace }, name]) => ({ kind, namespace, name }),
  );
  const entries: Fields[] = [];
  while (routes.length > 0) entries.push({ routes: routes.splice(0, maxRoutes) });
  return [...entries, ...others.map(exceptionFor)];
}

/** The API's limit for the routes of one entry. */
const maxRoutes = 64;

/** Whether a match may have all requests to the hosts of a wildcard. A regex may match any path. */
export const coversWholeWildcard = ({ hostnames, type, path }: MatchScope): boolean =>
  hostnames.some((host) => host.startsWith("*")) &&
  (type === "RegularExpression" || (type === "PathPrefix" && path === "/"));

export const formatMatchScope = ({ hostnames, path, method }: MatchScope): string =>
  hostnames.map((host) => [method ?? [], `${host}${path}`].flat().join(" ")).join(", ");

/** Whether an exception can stand for exactly these requests. */
export const canBeExcepted = (scope: MatchScope): boolean =>
  (scope.isPlain || scope.routeName !== undefined) &&
  findAdmissionError(
    createManifest("HTTPFilter", { name: "imported" }, { compression: {}, except: exceptionsFor([scope]) }),
  ) === undefined;

const withoutTrailingSlash = (path: string): string => path.replace(/\/$/, "");

/** Whether `other` may get a request that the exception for `excepted` matches. True if we cannot tell. */
export function mayOverlapException(other: MatchScope, excepted: MatchScope): boolean {
  if (excepted.routeName !== undefined) return other.rule.source === excepted.rule.source;
  const hosts = other.hostnames.flatMap((host) => excepted.hostnames.map((each) => [host, each] as const));
  if (other.rule === excepted.rule) return true;
  if (other.method !== undefined && excepted.method !== undefined && other.method !== excepted.method) return false;
  const isBelow = (inner: MatchScope, outer: MatchScope) =>
    outer.type === "Exact"
      ? inner.path === outer.path
      : `${inner.path}/`.startsWith(`${withoutTrailingSlash(outer.path)}/`);
  const hasRegexPath = [other, excepted].some(({ type }) => type === "RegularExpression");
  if (!hasRegexPath && !isBelow(other, excepted) && !isBelow(excepted, other)) return false;
  const hasLowerPrecedence =
    other.type === "PathPrefix" &&
    other.rule.source.kind === excepted.rule.source.kind &&
    (excepted.type !== "PathPrefix" ||
      withoutTrailingSlash(other.path).length < withoutTrailingSlash(excepted.path).length);
  // The rules of a more specific hostname come first, whatever their paths.
  return hosts.some(([host, each]) => (host === each ? !hasLowerPrecedence : coversHostname(each, host)));
}
