// Decides which hostnames a route may use under `hostOwners`, which restricts hosts or their paths to namespaces.
import { formatList } from "../messages.ts";
import type { RouteObject } from "../route-objects.ts";
import type { HostShares } from "./share-tables.ts";
import { isWildcard } from "./hostnames.ts";
import { includesPath, isEmptyShare } from "./host-share.ts";

/** The path of a match. Without a `path`, the match is not an exact path or a prefix. */
export type MatchedPath = { readonly field: string; readonly path?: string };

/** The paths of an HTTPRoute. Undefined for other kinds, which cannot use just a part of a host. */
export function pathsOfRoute(route: RouteObject): readonly MatchedPath[] | undefined {
  if (route.kind !== "HTTPRoute") return undefined;
  return (route.object.spec.rules ?? [{}]).flatMap(({ matches }, rule) => {
    if (!matches?.length) return { field: `spec.rules[${rule}]`, path: "/" };
    return matches.map(({ path: { type, value = "/" } = {} }, index) => ({
      field: `spec.rules[${rule}].matches[${index}]`,
      ...(type !== "RegularExpression" && { path: value }),
    }));
  });
}

export type RouteHostAccess = {
  /** The hostnames that the route gets for this one. Of a wildcard that others own, it gets its namespace's hosts. */
  readonly hostsFor: (host: string) => readonly string[];
  /** Why the route cannot have a hostname. Undefined if it can. */
  readonly refusal: (host: string) => string | undefined;
  /** Whether the route may have only some of the requests that a hostname matches. */
  readonly isBounded: (host: string) => boolean;
};

/** The messages do not name the owners, since a route's author may have no right to read the list. */
export function routeHostAccessAt(
  shares: HostShares,
  gateway: string,
  namespace: string,
  paths: () => readonly MatchedPath[] | undefined,
): RouteHostAccess {
  function refusal(host: string): string | undefined {
    const share = shares.shareOf(gateway, namespace, host);
    if (share === "all") return undefined;
    if (isEmptyShare(share)) return foreignHostMessage(gateway, namespace, host);
    const limit = `hostOwners of Gateway ${gateway} gives namespace ${namespace} only ${formatList(share)} of ${host}`;
    const all = paths();
    if (all === undefined) return `${limit}, and only for HTTPRoutes`;
    const outside = all.find(({ path }) => path === undefined || !includesPath(share, path));
    return outside && `${limit}, but ${outside.field} matches ${outside.path ?? "a regular expression"}`;
  }

  return {
    refusal,
    hostsFor: (host) => {
      if (refusal(host) === undefined) return [host];
      return isWildcard(host) ? shares.givenWithin(gateway, namespace, host).filter((each) => !refusal(each)) : [];
    },
    isBounded: (host) => isWildcard(host) || shares.shareOf(gateway, namespace, host) !== "all",
  };
}

export const foreignHostMessage = (gateway: string, namespace: string, host: string): string =>
  `hostOwners of Gateway ${gateway} does not give ${host === "*" ? "all hosts" : host} to namespace ${namespace}`;
