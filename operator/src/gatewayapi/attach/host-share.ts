// `hostOwners` restricts hostnames to namespaces: docs/reference/host-owners.md. A share is what one namespace may use
// of a host. An owner gets all paths, and a guest only some prefixes.
import { type HostOwnership, includesNamespace } from "../owner-list.ts";
import type { RankedRoute } from "../views.ts";
import { widerHostnames } from "./hostnames.ts";

/** All paths, or those below these prefixes. With no prefix, that is nothing. */
export type HostShare = "all" | readonly string[];

export const isEmptyShare = (share: HostShare): boolean => share !== "all" && share.length === 0;

export const includesPath = (share: HostShare, path: string): boolean =>
  share === "all" || share.some((prefix) => `${path}/`.startsWith(`${prefix}/`));

/** Looks up a hostname in a list. */
export type HostOwnerLookup = (hostname: string) => HostOwnership | undefined;

/** The share of a namespace in a host. For a wildcard, that is its share in the hosts that have no closer entry. */
export function namespaceShareOf(list: HostOwnerLookup, namespace: string, host: string): HostShare {
  const covering = [host, ...widerHostnames(host)].flatMap((hostname) => list(hostname) ?? []);
  const { owners, isContradictory } = covering.find((each) => each.owners) ?? {};
  if (owners === undefined || includesNamespace(owners, namespace)) return "all";
  if (isContradictory) return [];
  return covering
    .flatMap(({ guests }) => guests)
    .flatMap(({ namespaces, prefixes }) => (includesNamespace(namespaces, namespace) ? prefixes : []));
}

/** What two lists both allow. */
export function intersectShares(left: HostShare, right: HostShare): HostShare {
  if (left === "all" || right === "all") return left === "all" ? right : left;
  return [...new Set([...left, ...right])].filter((path) => includesPath(left, path) && includesPath(right, path));
}

/**
 * The routes of one object that may be on a host. A guest's HTTPRoute is there only if all its matches are below its
 * prefixes. A broader match that replaces an invalid one is left out, since it would refuse the owner's requests.
 */
export function routesWithinShare<Ranked extends RankedRoute>(
  share: HostShare,
  all: readonly Ranked[],
): readonly Ranked[] {
  if (share === "all") return all;
  const isWithin = ({ route: { origin, match } }: Ranked) =>
    origin.kind === "HTTPRoute" && match.path.kind !== "regex" && includesPath(share, match.path.value);
  return all.every((each) => isWithin(each) || each.route.match.isWidened) ? all.filter(isWithin) : [];
}
