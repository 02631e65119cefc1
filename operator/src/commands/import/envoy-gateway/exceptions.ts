// An exception can name a route, but no rule. So a single rule can skip a filter only by its hosts and paths.
import type { Fields } from "../../../core/lib/index.ts";
import { covers } from "../../../gatewayapi/index.ts";
import { manifest } from "../convert/output.ts";
import { rejectionOf } from "./conversion.ts";
import { compact, type Field } from "./field.ts";

/** The requests of one match of a rule. */
export type Region = {
  readonly rule: Field;
  readonly hostnames: readonly string[];
  readonly type: string;
  readonly path: string;
  readonly method: string | undefined;
  /** Whether an exception can express all conditions of the match. */
  readonly isPlain: boolean;
  /** Set if the whole route skips a filter: the name of the route that the new Gateway serves. */
  readonly routeName?: string;
};

function pathOf(match: Field): Pick<Region, "type" | "path"> {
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

export function regionsOf(rule: Field, hostnames: readonly string[]): readonly Region[] {
  const { items } = rule.at("matches");
  return (items.length > 0 ? items : [rule.at("matches")]).map((match) => ({
    rule,
    hostnames,
    ...pathOf(match),
    method: match.at("method").text,
    isPlain: match.at("headers").items.length + match.at("queryParams").items.length === 0,
  }));
}

const exceptionFor = ({ hostnames, type, path, method }: Region): Fields =>
  compact({
    hostnames: hostnames.includes("*") ? undefined : hostnames,
    path: type === "PathPrefix" && path === "/" && !hostnames.includes("*") ? undefined : { type, value: path },
    methods: method && [method],
  });

/** The entries of `except` for these regions. One entry names all the routes that skip the filter as a whole. */
export function exceptionsFor(regions: readonly Region[]): readonly Fields[] {
  const { named = [], others = [] } = Object.groupBy(regions, ({ routeName }) => (routeName ? "named" : "others"));
  const routes = [...new Map(named.map(({ rule: { source }, routeName }) => [source, routeName]))].map(
    ([{ kind, namespace }, name]) => ({ kind, namespace, name }),
  );
  const entries: Fields[] = [];
  while (routes.length > 0) entries.push({ routes: routes.splice(0, maxRoutes) });
  return [...entries, ...others.map(exceptionFor)];
}

/** The API's limit for the routes of one entry. */
const maxRoutes = 64;

/** Whether a region may have all requests to the hosts of a wildcard. A regex may match any path. */
export const isEverything = ({ hostnames, type, path }: Region): boolean =>
  hostnames.some((host) => host.startsWith("*")) &&
  (type === "RegularExpression" || (type === "PathPrefix" && path === "/"));

export const formatRegion = ({ hostnames, path, method }: Region): string =>
  hostnames.map((host) => [method ?? [], `${host}${path}`].flat().join(" ")).join(", ");

/** Whether an exception can stand for exactly these requests. */
export const canBeExcepted = (region: Region): boolean =>
  (region.isPlain || region.routeName !== undefined) &&
  rejectionOf(manifest("HTTPFilter", { name: "imported" }, { compression: {}, except: exceptionsFor([region]) })) ===
    undefined;

const trimmed = (path: string): string => path.replace(/\/$/, "");

/** Whether `other` may get a request that the exception for `excepted` matches. True if we cannot tell. */
export function takesFrom(other: Region, excepted: Region): boolean {
  if (excepted.routeName !== undefined) return other.rule.source === excepted.rule.source;
  const hosts = other.hostnames.flatMap((host) => excepted.hostnames.map((each) => [host, each] as const));
  if (other.rule === excepted.rule) return true;
  if (other.method !== undefined && excepted.method !== undefined && other.method !== excepted.method) return false;
  const isBelow = (inner: Region, outer: Region) =>
    outer.type === "Exact" ? inner.path === outer.path : `${inner.path}/`.startsWith(`${trimmed(outer.path)}/`);
  const isUnknown = [other, excepted].some(({ type }) => type === "RegularExpression");
  if (!isUnknown && !isBelow(other, excepted) && !isBelow(excepted, other)) return false;
  const isOutranked =
    other.type === "PathPrefix" &&
    other.rule.source.kind === excepted.rule.source.kind &&
    (excepted.type !== "PathPrefix" || trimmed(other.path).length < trimmed(excepted.path).length);
  // The rules of a more specific hostname come first, whatever their paths.
  return hosts.some(([host, each]) => (host === each ? !isOutranked : covers(each, host)));
}
