// Warns if a listener takes a host from a wildcard listener, but lacks its guards. A host passes only the filters of
// its most specific listener: docs/reference/isolation.md
import { isNonRefusingScript } from "../../access/index.ts";
import { keyOfOrigin, type Origin, type RequestFilter } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { refuseAll, restrictsAccess, shortNameOf, traitsOf } from "../../filters/index.ts";
import { anyHost, coversHostname, isWildcard, type ServedHosts, widerHostnames } from "../attach/index.ts";
import { parseParentKey } from "../listener-parents.ts";
import { formatList } from "../messages.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { ListenerGroup, ListenerView } from "../views.ts";

type ListenerGuard = {
  /**
   * Guards with the same purpose replace each other: a listener with another authentication filter does not lack
   * authentication.
   */
  readonly purpose: string;
  readonly title: string;
  /** The hostnames whose requests all skip it. */
  readonly exceptedHosts: readonly string[];
};

const titleOf = (origin: Origin | undefined, name: string): string =>
  origin?.kind === "HTTPFilter" ? `HTTPFilter ${keyOfOrigin(origin)}` : `its ${name}`;

const exceptedHostsOf = ({ except = [] }: RequestFilter): readonly string[] =>
  except.flatMap(({ hostnames = [], ...rest }) => (Object.keys(rest).length === 0 ? hostnames : []));

function guardOf(filter: RequestFilter): ListenerGuard {
  // It stands in for a guard that cannot be used, whose kind is unknown.
  if (filter.filter === refuseAll.filter)
    return { purpose: "guard", title: titleOf(filter.origin, "guard"), exceptedHosts: exceptedHostsOf(filter) };
  const { authenticates, provides, limit } = traitsOf(filter);
  const name = shortNameOf(filter.filter);
  return {
    purpose: limit ? "rate limit" : (authenticates ?? provides) ? "authentication" : name,
    title: titleOf(filter.origin, name),
    exceptedHosts: exceptedHostsOf(filter),
  };
}

const guardsOf = ({ clients, filters = [], addressLists = [] }: ListenerView): readonly ListenerGuard[] => [
  ...(clients?.accept === "valid"
    ? [{ purpose: "authentication", title: "its check of client certificates", exceptedHosts: [] }]
    : []),
  ...filters.filter((each) => restrictsAccess(traitsOf(each)) && !isNonRefusingScript(each)).map(guardOf),
  ...addressLists.map(({ origin }) => ({ purpose: "rbac", title: titleOf(origin, "rbac"), exceptedHosts: [] })),
];

const guardedWildcardsOf = (group: ListenerGroup | undefined) =>
  (group?.listeners ?? []).flatMap((listener, index) => {
    const { name, port, hostname = anyHost, programmable, closesHost } = listener;
    const guards = isWildcard(hostname) && (programmable || closesHost) ? guardsOf(listener) : [];
    return guards.length === 0 ? [] : { index, name, port, hostname, guards };
  });

type ListenerRef = { readonly parent: string; readonly index: number; readonly name: string };

/** A listener that takes a hostname from a wider one, and lacks some of its guards. */
type ListenerGap = {
  readonly gateway: string;
  readonly narrow: ListenerRef;
  readonly wide: ListenerRef;
  readonly hostname: string;
  readonly lost: readonly ListenerGuard[];
};

/** Returns the warnings of a Gateway or ListenerSet, by its `parentKey`. */
export function createListenerGuardWarnings(graph: Graph, groups: Table<ListenerGroup>, served: ServedHosts) {
  // A table of the guards alone, so that other edits of a Gateway do not recompute its ListenerSets.
  const guarded = graph.join("guardedWildcards", {
    keysOf: [
      graph.index("parentsWithGuardedWildcards", groups, (group, key) =>
        guardedWildcardsOf(group).length > 0 ? [key] : [],
      ),
    ],
    compute: (key) => guardedWildcardsOf(groups.get(key)),
  });

  /** The listener that would get the hosts of this one without it, if that has guards. */
  function guardedWiderListener(gateway: string, { port, hostname = anyHost }: ListenerView) {
    const wider = widerHostnames(hostname).find((each) => served.at(gateway, port, each).size > 0);
    return [...(wider === undefined ? [] : served.at(gateway, port, wider))].toSorted().flatMap((parent) => {
      const found = guarded.get(parent)?.find((each) => each.port === port && each.hostname === wider);
      return found ? { ...found, parent } : [];
    })[0];
  }

  const gaps = graph.map("gapsInListenerGuards", {
    from: groups,
    compute: ({ gateway, listeners }, parent) => {
      const found = listeners.flatMap((listener, index): ListenerGap | [] => {
        const widerListener =
          listener.programmable && !listener.blocked && !listener.isCopy
            ? guardedWiderListener(gateway, listener)
            : undefined;
        if (widerListener === undefined) return [];
        const { name, hostname = anyHost } = listener;
        const own = guardsOf(listener).map(({ purpose }) => purpose);
        const lost = widerListener.guards.filter(
          ({ purpose, exceptedHosts }) =>
            !own.includes(purpose) && !exceptedHosts.some((each) => coversHostname(each, hostname)),
        );
        const wide = { parent: widerListener.parent, index: widerListener.index, name: widerListener.name };
        return lost.length === 0 ? [] : { gateway, narrow: { parent, index, name }, wide, hostname, lost };
      });
      return found.length === 0 ? undefined : found;
    },
  });
  const narrowerListenersOf = graph.index("takersOfGuardedHosts", gaps, (found, parent) =>
    found.map(({ wide }) => wide.parent).filter((each) => each !== parent),
  );

  return (parent: string): readonly Problem[] => {
    const toOthers = [...(narrowerListenersOf.get(parent) ?? [])]
      .toSorted()
      .flatMap((narrow) => gaps.get(narrow) ?? [])
      .filter(({ wide }) => wide.parent === parent);
    return [
      ...(gaps.get(parent) ?? []).map(narrowListenerWarning),
      ...Map.groupBy(toOthers, ({ wide }) => wide.index)
        .entries()
        .map(wideListenerWarning),
    ];
  };
}

const namespaceOfParent = ({ parent }: ListenerRef): string => namespaceOf(parseParentKey(parent).key);
const formatDistinct = (names: readonly string[]): string => formatList([...new Set(names)]);

function narrowListenerWarning({ gateway, narrow, wide, hostname, lost }: ListenerGap): Problem {
  const isOwn = namespaceOfParent(narrow) === namespaceOfParent(wide);
  // A team learns what kind of guard it lacks, but not the names of another team's filters or ListenerSets.
  const from =
    wide.parent === narrow.parent
      ? `listener ${wide.name}`
      : isOwn || parseParentKey(wide.parent).kind === "Gateway"
        ? `listener ${wide.name} of ${wide.parent}`
        : "a listener of another ListenerSet";
  const guards = isOwn
    ? formatDistinct(lost.map(({ title }) => title))
    : `its ${formatDistinct(lost.map(({ purpose }) => purpose))}`;
  const message = `listener ${narrow.name} takes ${hostname} from ${from}, and serves it without ${guards}`;
  const forAll =
    namespaceOfParent(narrow) === namespaceOf(gateway)
      ? "let one target the whole Gateway"
      : "ask the Gateway's owner for one that targets the whole Gateway";
  const hint = isOwn
    ? "give this listener the guard too, for example with another entry in the filter's spec.targetRefs"
    : `give this listener such a guard, or ${forAll}`;
  return { ...warningOf("lost-listener-guard", message, `spec.listeners[${narrow.index}]`), hint };
}

function wideListenerWarning([index, gaps]: readonly [number, readonly ListenerGap[]]): Problem {
  const narrower = formatDistinct(gaps.map(({ hostname, narrow }) => `${hostname} at ${narrow.parent}`));
  const guards = formatDistinct(gaps.flatMap(({ lost }) => lost.map(({ title }) => title)));
  const message = `more specific listeners take hosts from this one, and serve them without ${guards}: ${narrower}`;
  const hint = "an HTTPFilter that targets the Gateway without sectionName guards all its listeners and ListenerSets";
  return { ...warningOf("lost-listener-guard", message, `spec.listeners[${index}]`), hint };
}
