// Finds what is valid, but cannot do what its author intends because of other objects. Statuses and `check` report it,
// and nothing that Envoy gets depends on it.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import { parseVirtualHostKey, type VirtualHost } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { type Store, storeKeyOf } from "../../core/store/index.ts";
import { parseParentKey } from "../listener-parents.ts";
import type { Problem } from "../problem.ts";
import { parseRouteKey } from "../route-objects.ts";
import type { RuleAffectingFilters } from "../routes/index.ts";
import type { ParentView, RulesView } from "../views.ts";
import { createClientSettingWarnings } from "./client-settings.ts";
import { createConnectionWarnings } from "./connections.ts";
import { rewriteBypassWarnings, unseenRewriteWarnings } from "./rewrites.ts";
import { duplicateMatchWarnings } from "./duplicates.ts";
import { earlyHashWarnings } from "./early-hashes.ts";
import { exceptionMistakes } from "./exception-mistakes.ts";
import { createExceptionWarnings, unlistedHostWarnings } from "./exceptions.ts";
import { uncopiedHeaderWarnings } from "./external-auth.ts";
import { createFingerprintWarnings } from "./fingerprints.ts";
import { shadowedRuleWarnings } from "./hidden-rules.ts";
import type { HostWarning } from "./host-warning.ts";
import { createHostnameWarnings } from "./hostnames.ts";
import { createListenerGuardWarnings } from "./listener-guards.ts";
import { createListenerWarnings, plaintextPasswordWarnings } from "./listeners.ts";
import { createLoginWarnings } from "./logins.ts";
import { warningsOnHosts } from "./lost-matches.ts";
import { pathCaseWarnings } from "./path-case.ts";
import { createPruningWarnings } from "./pruned-guards.ts";
import { redirectLoopWarnings } from "./redirect-loops.ts";
import {
  hiddenLimitWarnings,
  ineffectiveExceptions,
  refusedAcmeWarnings,
  refusedPreflightWarnings,
} from "./refusals.ts";
import { createRuleWarnings } from "./rule-mistakes.ts";
import type { WarningSources } from "./sources.ts";

export type WarningFinder = {
  /** The warnings of a route at one of its `parents`. */
  readonly ofRoute: (
    key: string,
    view: RulesView,
    parent: ParentView,
    parents: readonly ParentView[],
  ) => readonly Problem[];
  /** The warnings of a Gateway or ListenerSet, by its `parentKey`. */
  readonly ofParent: (parent: string) => readonly Problem[];
  readonly ofFilter: (filter: HTTPFilter) => readonly Problem[];
  readonly ofExtension: (extension: TrafficExtension) => readonly Problem[];
};

const hostChecks = [
  shadowedRuleWarnings,
  duplicateMatchWarnings,
  rewriteBypassWarnings,
  unseenRewriteWarnings,
  pathCaseWarnings,
  plaintextPasswordWarnings,
  refusedAcmeWarnings,
  refusedPreflightWarnings,
  hiddenLimitWarnings,
  ineffectiveExceptions,
  unlistedHostWarnings,
  earlyHashWarnings,
];

const warningsOfHost = (host: VirtualHost): readonly HostWarning[] => hostChecks.flatMap((find) => [...find(host)]);

export function createWarnings(
  graph: Graph,
  store: Store,
  sources: WarningSources,
  listenerFilters: Table<RuleAffectingFilters>,
): WarningFinder {
  const { virtualHosts } = sources;
  // Statuses read this table and not the hosts, so that an edit which changes no warning recomputes no other status.
  const byHost = graph.join("warningsOfHosts", {
    keysOf: [
      graph.index("hostsWithWarnings", virtualHosts, (host, key) => (warningsOfHost(host).length > 0 ? [key] : [])),
    ],
    compute: (key) => {
      const host = virtualHosts.get(key);
      return host && Object.groupBy(warningsOfHost(host), ({ about }) => about);
    },
  });
  const hostsOf = graph.index("hostsWarningObject", byHost, (found) => Object.keys(found));
  const foundAt = (host: string, about: string) => byHost.get(host)?.[about] ?? [];
  const ofListeners = createListenerWarnings(graph, sources, listenerFilters);
  const ofExceptions = createExceptionWarnings(graph, store, sources);
  const ofFingerprints = createFingerprintWarnings(graph, sources);
  const ofSettings = createClientSettingWarnings(graph, sources);

  const ofPruning = createPruningWarnings(graph, store);
  const ofLogins = createLoginWarnings(graph, store, sources);
  const { served } = sources;
  const ofHostnames = createHostnameWarnings(sources.listenerGroups, served);
  const ofListenerGuards = createListenerGuardWarnings(graph, sources.listenerGroups, served);
  const ofRules = createRuleWarnings(graph, store);
  const ofConnections = createConnectionWarnings(graph, sources);

  const ofRoute: WarningFinder["ofRoute"] = (route, view, parent, parents) => {
    const { kind, key } = parseRouteKey(route);
    const about = `${kind} ${key}`;
    const spec = store.objects[kind].get(key)?.spec ?? {};
    const hostnames = "hostnames" in spec ? (spec.hostnames ?? []) : [];
    const { losses: shadowWarnings = [], others = [] } = hostsOf.get(about)
      ? warningsOnHosts(
          parent,
          (host) => foundAt(host, about).filter((each) => !each.isProtection),
          sources.attachments,
        )
      : {};
    // A route for all hosts also serves those that only other routes list.
    const protections = [...(hostsOf.get(about) ?? [])]
      .filter((host) => parent.listeners.some(({ routeTable }) => routeTable === parseVirtualHostKey(host).routeTable))
      .toSorted()
      .flatMap((host) => foundAt(host, about).flatMap(({ problem, isProtection }) => (isProtection ? problem : [])));
    return [
      ...ofHostnames(spec, parent, parents),
      ...shadowWarnings,
      ...dedupeWarnings([
        ...ofConnections(route, parent, hostnames),
        ...protections,
        ...others,
        ...ofListeners(route, view, parent, parents),
        ...view.rules.flatMap(({ routes }) => routes.flatMap((each) => redirectLoopWarnings(each, parent, sources))),
        ...(kind === "HTTPRoute" || kind === "GRPCRoute" ? ofRules(kind, key, view) : []),
      ]),
    ];
  };

  const ofParent: WarningFinder["ofParent"] = (parent) => {
    const { kind, key } = parseParentKey(parent);
    const object = store.objects[kind].get(key);
    return [
      ...ofListenerGuards(parent),
      ...(object?.spec.listeners ?? []).flatMap(({ filters }, index) =>
        uncopiedHeaderWarnings(`spec.listeners[${index}].filters.requests`, filters?.requests),
      ),
    ];
  };

  return {
    ofRoute,
    ofParent,
    ofExtension: (extension) => [...(extension.spec.except ? ofExceptions(extension) : []), ...ofPruning(extension)],
    ofFilter: (filter) => {
      const about = `HTTPFilter ${storeKeyOf(filter)}`;
      const onHosts = [...(hostsOf.get(about) ?? [])].toSorted().flatMap((host) => foundAt(host, about));
      return [
        ...dedupeWarnings(onHosts.map(({ problem }) => problem)),
        ...ofExceptions(filter),
        ...exceptionMistakes(filter, store),
        ...ofLogins(filter),
        ...ofPruning(filter),
        ...ofFingerprints(storeKeyOf(filter)),
        ...ofSettings(storeKeyOf(filter)),
      ];
    },
  };
}

/** Keeps one warning for each rule and field, since hosts and listeners repeat them. */
const dedupeWarnings = (all: readonly Problem[]): readonly Problem[] =>
  all.length < 2
    ? all
    : [...Map.groupBy(all, ({ reason, field }) => `${reason} ${field}`).values()].flatMap((same) => same.slice(0, 1));
