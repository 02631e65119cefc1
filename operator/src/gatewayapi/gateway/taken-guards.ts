// Keeps a listener's guards on the hosts that another namespace's ListenerSet takes from it by a more specific
// hostname: docs/reference/isolation.md#a-listener-for-one-host
import { acknowledgedBy } from "@gatewright/crd-types/internal";
import { TLSProtocolType } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import type { Store } from "../../core/store/index.ts";
import { coversHostname, type HostShares, isHttp, isWildcard, widerHostnames } from "../attach/index.ts";
import { parseParentKey } from "../listener-parents.ts";
import type { TakenListener } from "../views.ts";
import type { ListenerConflictLookup } from "./claims.ts";
import type { CheckedListener } from "./listener.ts";
import type { PassedGuards, TakenGuards } from "./passed-guards.ts";
import type { DeclaredListeners, ListenerCheck } from "./stated-listeners.ts";

/** The listener that has a wildcard on a port. */
type WildcardListener = Pick<CheckedListener, "name" | "hostname" | "serves"> & {
  readonly parent: string;
  /** Whether its owner lets other listeners take its hosts without its guards. */
  readonly letsGo: boolean;
};

type TakenGuardSources = {
  readonly stated: Table<DeclaredListeners>;
  readonly check: ListenerCheck;
  readonly conflictsOf: ListenerConflictLookup;
  readonly shares: HostShares;
};

const hasHostname = ({ claims, protocol }: CheckedListener): boolean =>
  claims && (isHttp(protocol) || protocol === TLSProtocolType);

const hostKey = (gateway: string, port: number, hostname: string): string => `${gateway} ${port} ${hostname}`;
const namespaceOfParent = (parent: string): string => namespaceOf(parseParentKey(parent).key);

export function createTakenGuards(
  graph: Graph,
  { objects }: Store,
  { stated, check, conflictsOf, shares }: TakenGuardSources,
) {
  const objectOf = (parent: string) => {
    const { kind, key } = parseParentKey(parent);
    return objects[kind].get(key) ?? { metadata: {} };
  };
  const wildcards = graph.map("wildcardListeners", {
    from: graph.index("wildcardClaimants", stated, ({ gateway, listeners }) =>
      listeners
        .filter((each) => hasHostname(each) && isWildcard(each.hostname))
        .map(({ port, hostname }) => hostKey(gateway, port, hostname)),
    ),
    compute: (parents, key): WildcardListener | undefined =>
      [...parents]
        .toSorted()
        .flatMap((parent) => {
          const { gateway = "", listeners = [] } = stated.get(parent) ?? {};
          const conflicts = conflictsOf(parent);
          const letsGo = acknowledgedBy(objectOf(parent)).includes("lost-listener-guard");
          return listeners
            .filter((each) => hasHostname(each) && hostKey(gateway, each.port, each.hostname) === key)
            .filter(({ name }) => !conflicts.has(name))
            .map(({ name, hostname, serves }) => ({ parent, name, hostname, serves, letsGo }));
        })
        .toSorted((left, right) => Number(right.serves) - Number(left.serves))[0],
  });

  /**
   * The guards of the Gateway's namespace hold for every team. Those of a team hold only for the hosts that
   * `hostOwners` gives it, since a guard can read and close requests. Age proves nothing: an old set can get a wildcard.
   */
  function binds(wide: WildcardListener, gateway: string, set: string, hostname: string): boolean {
    const [owner, namespace, taker] = [namespaceOf(gateway), namespaceOfParent(wide.parent), namespaceOfParent(set)];
    if (wide.letsGo || [owner, namespace].includes(taker)) return false;
    return (
      namespace === owner ||
      (shares.isNamedOwner(gateway, namespace, hostname) && !shares.ownsWithin(gateway, taker, wide.hostname, hostname))
    );
  }

  /** The wider listeners whose guards hold for those of a ListenerSet, the Gateway's first. Keyed by `parentKey`. */
  const takenListeners = graph.map("takenListeners", {
    from: stated,
    compute: ({ gateway, listeners }, set): readonly TakenListener[] | undefined => {
      if (namespaceOfParent(set) === namespaceOf(gateway)) return undefined;
      const isOfGateway = ({ parent }: WildcardListener) => namespaceOfParent(parent) === namespaceOf(gateway);
      const found = listeners.filter(hasHostname).flatMap(({ name: by, port, hostname }) =>
        widerHostnames(hostname)
          .flatMap((wider) => wildcards.get(hostKey(gateway, port, wider)) ?? [])
          // A closer listener of the same namespace, or of the Gateway's, has left these guards behind already.
          .filter(({ parent }, index, all) =>
            all
              .slice(0, index)
              .every(
                (closer) =>
                  !closer.serves ||
                  !(isOfGateway(closer) || namespaceOfParent(closer.parent) === namespaceOfParent(parent)),
              ),
          )
          .filter((wide) => binds(wide, gateway, set, hostname))
          .toReversed()
          .toSorted((left, right) => Number(isOfGateway(right)) - Number(isOfGateway(left)))
          .map(({ parent, name }) => ({ by, parent, name })),
      );
      return found.length === 0 ? undefined : found;
    },
  });

  // A table of the guards alone, so that other edits of a Gateway do not recompute its ListenerSets.
  const passedGuards = graph.map("passedGuards", {
    from: stated,
    compute: ({ listeners }): ReadonlyMap<string, PassedGuards> | undefined => {
      const all = listeners.flatMap(({ name, passesOn }) => (passesOn ? [[name, passesOn] as const] : []));
      return all.length === 0 ? undefined : new Map(all);
    },
  });

  /** Reads the spec, since the exception of a guard that is broken counts too. */
  const excepts = (key: string, hostname: string): boolean =>
    (objects.HTTPFilter.get(key)?.spec.except ?? []).some(
      ({ hostnames = [], ...rest }) =>
        Object.keys(rest).length === 0 && hostnames.some((each) => coversHostname(each.toLowerCase(), hostname)),
    );

  /** The listeners of a ListenerSet, with the guards that they have taken. */
  function listenersOfSet(set: string): readonly CheckedListener[] {
    const { listeners = [] } = stated.get(set) ?? {};
    const taken = (takenListeners.get(set) ?? []).flatMap(({ by, parent, name }) => {
      const guards = passedGuards.get(parent)?.get(name);
      const { hostname = "" } = listeners.find((each) => each.name === by) ?? {};
      if (guards === undefined) return [];
      const filters = guards.filters.map((each) =>
        each.key !== undefined && excepts(each.key, hostname) ? { ...each, isExcepted: true as const } : each,
      );
      return { ...guards, filters, by, parent, name };
    });
    const takenBy = (listener: string): readonly TakenGuards[] => taken.filter(({ by }) => by === listener);
    return taken.length === 0 ? listeners : (check(set, takenBy)?.listeners ?? []);
  }

  return { takenListeners, listenersOfSet };
}
