import type { RankedRoute } from "../views.ts";
import { type HostShare, includesPath } from "./host-share.ts";

/**
 * The routes of one object that may be on a host. A guest's HTTPRoute is there only if all its matches are below its
 * prefixes. A broader match that replaces an invalid one is left out, since it would refuse the owner's requests.
 */
export function withinShare<Ranked extends RankedRoute>(share: HostShare, all: readonly Ranked[]): readonly Ranked[] {
  if (share === "all") return all;
  const isWithin = ({ route: { origin, match } }: Ranked) =>
    origin.kind === "HTTPRoute" && match.path.kind !== "regex" && includesPath(share, match.path.value);
  return all.every((each) => isWithin(each) || each.route.match.isWidened) ? all.filter(isWithin) : [];
}
