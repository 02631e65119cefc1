// What the lists `hostOwners` leave to a namespace: docs/reference/host-owners.md
import { type ListedHost, names } from "../owner-list.ts";
import { widerHostnames } from "./hostnames.ts";

/** What a namespace may use of a host: all of it, or the paths below these prefixes. With no prefix, that is nothing. */
export type HostShare = "all" | readonly string[];

export const isNothing = (share: HostShare): boolean => share !== "all" && share.length === 0;

export const includesPath = (share: HostShare, path: string): boolean =>
  share === "all" || share.some((prefix) => `${path}/`.startsWith(`${prefix}/`));

/** Looks up a hostname in a list. */
export type OwnerList = (hostname: string) => ListedHost | undefined;

/** The share of a namespace in a host. For a wildcard, that is its share in the hosts that have no closer entry. */
export function shareIn(list: OwnerList, namespace: string, host: string): HostShare {
  const covering = [host, ...widerHostnames(host)].flatMap((hostname) => list(hostname) ?? []);
  const { owners, isContradictory } = covering.find((each) => each.owners) ?? {};
  if (owners === undefined || names(owners, namespace)) return "all";
  if (isContradictory) return [];
  return covering
    .flatMap(({ guests }) => guests)
    .flatMap(({ namespaces, prefixes }) => (names(namespaces, namespace) ? prefixes : []));
}

/** What two lists both allow. */
export function commonShare(left: HostShare, right: HostShare): HostShare {
  if (left === "all" || right === "all") return left === "all" ? right : left;
  return [...new Set([...left, ...right])].filter((path) => includesPath(left, path) && includesPath(right, path));
}
