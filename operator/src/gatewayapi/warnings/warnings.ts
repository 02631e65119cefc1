// Finds what is valid, but cannot do what its author intends because of other objects. Statuses and `check` report it,
// and nothing that Envoy gets depends on it.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { type VirtualHost, virtualHostKey } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { keyOf, type Store } from "../../core/store/index.ts";
import type { Problem } from "../problem.ts";
import { parseRouteKey } from "../route-objects.ts";
import type { RemarkableFilters } from "../routes/index.ts";
import type { ParentView, RulesView } from "../views.ts";
import { createCertificateWarnings } from "./certificates.ts";
import { createHindranceWarnings } from "./client-settings.ts";
import { guardedRewrites } from "./detours.ts";
import { createExceptionWarnings } from "./exceptions.ts";
import { createFingerprintWarnings } from "./fingerprints.ts";
import { hiddenRules } from "./hidden-rules.ts";
import type { HostWarning } from "./host-warning.ts";
import { createListenerWarnings, plainPasswords } from "./listeners.ts";
import { unexpectedCases } from "./path-case.ts";
import { futileExceptions, refusedChallenges, refusedPreflights } from "./refusals.ts";
import type { WarningSources } from "./sources.ts";

export type Warnings = {
  /** The warnings of a route at one of its `parents`. */
  readonly ofRoute: (
    key: string,
    view: RulesView,
    parent: ParentView,
    parents: readonly ParentView[],
  ) => readonly Problem[];
  readonly ofFilter: (filter: HTTPFilter) => readonly Problem[];
  readonly ofExceptions: ReturnType<typeof createExceptionWarnings>;
};

const finders = [
  hiddenRules,
  guardedRewrites,
  unexpectedCases,
  plainPasswords,
  refusedChallenges,
  refusedPreflights,
  futileExceptions,
];

const findOn = (host: VirtualHost): readonly HostWarning[] => finders.flatMap((find) => [...find(host)]);

export function createWarnings(
  graph: Graph,
  store: Store,
  sources: WarningSources,
  logins: Table<RemarkableFilters>,
): Warnings {
  const { virtualHosts } = sources;
  // Statuses read this table and not the hosts, so that an edit which changes no warning recomputes no other status.
  const byHost = graph.join("warningsOfHosts", {
    keysOf: [graph.index("hostsWithWarnings", virtualHosts, (host, key) => (findOn(host).length > 0 ? [key] : []))],
    compute: (key) => {
      const host = virtualHosts.get(key);
      return host && Object.groupBy(findOn(host), ({ about }) => about);
    },
  });
  const hostsOf = graph.index("hostsWarningObject", byHost, (found) => Object.keys(found));
  const foundAt = (host: string, about: string) => (byHost.get(host)?.[about] ?? []).map(({ problem }) => problem);
  const ofListeners = createListenerWarnings(graph, sources, logins);
  const ofExceptions = createExceptionWarnings(graph, store, sources);
  const ofFingerprints = createFingerprintWarnings(graph, sources);
  const ofSettings = createHindranceWarnings(graph, sources);
  const ofCertificates = createCertificateWarnings(graph, sources);

  function ofHosts(route: string, { listeners }: ParentView): readonly Problem[] {
    const { kind, key } = parseRouteKey(route);
    const about = `${kind} ${key}`;
    if (hostsOf.get(about) === undefined) return [];
    const places = listeners.flatMap(({ routeTable, hosts, statedHosts }) =>
      hosts.map((host, index) => ({
        host,
        isStated: statedHosts[index] === host,
        found: foundAt(virtualHostKey(routeTable, host), about),
      })),
    );
    return places.flatMap(({ host, isStated, found }) =>
      found.flatMap((problem) => {
        const others = places.filter(
          (each) => !each.found.some(({ reason, field }) => reason === problem.reason && field === problem.field),
        );
        if (problem.reason !== "hidden-rule" || others.length === 0) return problem;
        // A route for all hosts is meant to yield to routes for one host, and a route for all listeners to routes for
        // one listener.
        return isStated && !others.some((each) => each.host === host)
          ? { ...problem, message: `for ${host}, ${problem.message}` }
          : [];
      }),
    );
  }

  return {
    ofRoute: (key, view, parent, parents) =>
      firstOfEach([...ofHosts(key, parent), ...ofListeners(key, view, parent, parents)]),
    ofExceptions,
    ofFilter: (filter) => {
      const about = `HTTPFilter ${keyOf(filter)}`;
      const onHosts = [...(hostsOf.get(about) ?? [])].toSorted().flatMap((host) => foundAt(host, about));
      return [
        ...firstOfEach(onHosts),
        ...ofExceptions(filter),
        ...ofCertificates(keyOf(filter)),
        ...ofFingerprints(keyOf(filter)),
        ...ofSettings(keyOf(filter)),
      ];
    },
  };
}

/** Keeps one warning for each rule and field, since hosts and listeners repeat them. */
const firstOfEach = (all: readonly Problem[]): readonly Problem[] =>
  all.length < 2
    ? all
    : [...Map.groupBy(all, ({ reason, field }) => `${reason} ${field}`).values()].flatMap((same) => same.slice(0, 1));
