// Traces Envoy's NACKs to the listeners, clusters and Kubernetes objects that caused them. Such an object goes into
// quarantine: translation leaves it out until it changes. A round is one pass of the reconcile loop.
import { parseQuarantineKey } from "../../gatewayapi/index.ts";
import { type ConfigurationKey, configurationTraits, resourceUseKey } from "../../core/ir/index.ts";
import type { Clock, Graph, Logger } from "../../core/lib/index.ts";
import { isScriptOverLimit, type ResourceType, type XdsAck } from "../../core/envoy-facts/index.ts";
import type { Change } from "../../core/store/index.ts";
import { findRejectedChains } from "./chain-search.ts";
import type { DrainingTables } from "./draining-tables.ts";
import { createDryRuns, type DryRunSearch } from "./dry-runs.ts";
import { createListenerAckHandler } from "./listener-acks.ts";
import type { Publisher } from "./publisher.ts";
import { createQuarantine } from "./quarantine.ts";
import type { SharedRejection } from "./rejections.ts";
import { createSecretAckHandler } from "./secret-acks.ts";
import { quarantineBadSecrets, type SearchContext, tlsContextsOfListener } from "./secret-search.ts";
import type { ReconcilerSources } from "./sources.ts";
import { type SentResource, suspectsOf } from "./suspects.ts";
import { isPartOfEarlierForm } from "./table-successors.ts";
import type { ReconcilerTables } from "./tables.ts";
import { createUnexplainedRejections } from "./unexplained.ts";

export type AckHandler = {
  /** Call it between rounds, because it reads tables. Returns whether another round is needed. */
  readonly handle: (ack: XdsAck) => boolean;
  /** Call it after each publication. Returns whether another round is needed. */
  readonly published: () => boolean;
  /** Releases these TrafficExtensions and all overrides from quarantine, because their modules have changed. */
  readonly retryModules: (extensions: readonly string[]) => void;
  /** Releases the objects that have changed, and the HTTPFilters whose values may have. */
  readonly forget: (changes: readonly Change[]) => void;
  readonly refusals: () => readonly SharedRejection[];
  readonly close: () => void;
};

type AckHandlerOptions = {
  readonly publisher: Publisher | undefined;
  readonly draining: DrainingTables;
  readonly isPublished: (proxy: ConfigurationKey) => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
};

export function createAckHandler(
  graph: Graph,
  { store, rejections, contentOfSuspect }: ReconcilerSources,
  { ir, xds, translation }: ReconcilerTables,
  { publisher, draining, isPublished, clock, logger }: AckHandlerOptions,
): AckHandler {
  const rejected = rejections.own;
  const isCurrent = ({ proxy, type, name, version }: SentResource) => published(proxy, type, name)?.version === version;
  const unexplainedNacks = createUnexplainedRejections(ir, {
    rejected: rejected.listeners,
    isCurrent,
    contentOf: contentOfSuspect,
  });
  const quarantine = createQuarantine(
    rejected.objects,
    {
      suspectsOf: (sent) => suspectsOf(ir, xds, sent, published(sent.proxy, sent.type, sent.name)),
      isCurrent,
      onUnexplained: unexplainedNacks.add,
      publish: (proxy, change) => publisher?.publish(proxy, [change]),
      contentOf: contentOfSuspect,
      isRejectedElsewhere: rejections.isRejectedElsewhere,
    },
    logger,
  );

  const retry: Publisher["retry"] = (proxy, type, name) => publisher?.retry(proxy, type, name);
  const dryRuns = createDryRuns((proxy, changes) => publisher?.publish(proxy, changes), isPublished);
  const searchContextOf = (proxy: ConfigurationKey): SearchContext => ({
    ir,
    xds,
    translation,
    store,
    proxy,
    accuse: (object) => quarantine.accuse(object, proxy),
    isHeld: (object) => rejections.all.objects.get(object) !== undefined,
  });
  const secretAcks = createSecretAckHandler({
    dryRuns,
    contextOf: searchContextOf,
    retry,
    clock,
    onUnexplained: (listener, error) => listenerAcks.reportUnexplained(listener, error),
  });

  function* findBadPartOfListener(key: string, onNothingFound: () => void): DryRunSearch {
    const listener = ir.listeners.get(key);
    if (listener === undefined) return;
    const context = searchContextOf(listener.proxy);
    if (yield* quarantineBadSecrets(tlsContextsOfListener(listener), context)) return;
    if ((yield* findRejectedChains(listener, listener.filterChains, context)).kind !== "found") onNothingFound();
  }

  const listenersByName = graph.index("listeners by name", ir.listeners, ({ proxy, name }) => [
    resourceUseKey(proxy, name),
  ]);
  const listenerAcks = createListenerAckHandler({
    rejected: rejected.listeners,
    quarantine: rejected.objects,
    find: (proxy, name) => {
      const [key] = listenersByName.get(resourceUseKey(proxy, name)) ?? [];
      const listener = key === undefined ? undefined : ir.listeners.get(key);
      return key === undefined || listener === undefined ? undefined : { key, listener };
    },
    contentOf: contentOfSuspect,
    retry,
    search: ({ proxy, name, quic }, onNothingFound) => {
      // Skip the search for a QUIC listener, since clients fall back to TCP, and for a listener of the mesh, in which
      // no team has a filter chain of its own.
      if (quic !== undefined || configurationTraits(proxy).parentKind !== "Gateway") return;
      const [key = ""] = listenersByName.get(resourceUseKey(proxy, name)) ?? [];
      dryRuns.add(proxy, key, findBadPartOfListener(key, onNothingFound));
    },
    clock,
  });

  /** Whether an object overrides a module's configuration, which Envoy may accept with another build of the module. */
  function isModuleOverride(object: string): boolean {
    const { kind, key } = parseQuarantineKey(object);
    if (kind !== "HTTPFilter") return kind === "EnvoyFilter";
    return store.objects.HTTPFilter.get(key)?.spec.moduleOverride !== undefined;
  }

  /** Whether the key names a listener. Its filter chain also has settings of its class, and extensions. */
  const isListenerOwner = (object: string) => ["Gateway", "ListenerSet"].includes(parseQuarantineKey(object).kind);

  /** Whether the key names an HTTPFilter or a listener whose spec has the name of this Secret or ConfigMap. */
  function mayReferToSource(object: string, source: string): boolean {
    const { kind, key } = parseQuarantineKey(object);
    if (kind !== "HTTPFilter" && kind !== "Gateway" && kind !== "ListenerSet") return false;
    const text = JSON.stringify(store.objects[kind].get(key)?.spec ?? {});
    const name = source.split("/").at(-1);
    // An option of TLS refers to `ConfigMap/name`.
    return text.includes(`"name":"${name}"`) || (kind !== "HTTPFilter" && text.includes(`/${name}`));
  }

  const hitScriptLimit = (object: string) => isScriptOverLimit(rejected.objects.get(object)?.message ?? "");

  /** Until an Envoy switches to a table's new form, it has only the old parts. So their NACKs count too. */
  function published(proxy: ConfigurationKey, type: ResourceType, name: string) {
    const key = resourceUseKey(proxy, name);
    return (
      xds[type].get(key) ?? (type === "route" && isPartOfEarlierForm(name, ir) ? draining.route?.get(key) : undefined)
    );
  }

  function handlerOf(type: ResourceType): (ack: XdsAck) => boolean {
    if (type === "listener") return listenerAcks.handle;
    if (type === "cluster" || type === "endpoint") return (ack) => handleClusterAck(type, ack);
    return type === "secret" ? secretAcks.handle : handleByQuarantine;
  }

  function handleByQuarantine(ack: XdsAck): boolean {
    const { kind, proxy, type, resources } = ack;
    if (kind === "accepted") for (const resource of resources) unexplainedNacks.accepted({ proxy, type, ...resource });
    return [quarantine.handle(ack), unexplainedNacks.sync()].includes(true);
  }

  /**
   * Records Envoy's ACK or NACK for clusters or their endpoints. Clusters of the same name are equal in all
   * configurations, so it applies to all of those, until a later one replaces it.
   */
  function handleClusterAck(type: "cluster" | "endpoint", { kind, proxy, resources, message }: XdsAck): boolean {
    let changed = false;
    for (const { name, version } of resources) {
      const errorText = kind === "refused" ? message : undefined;
      const before = rejected.clusters.get(name);
      if (errorText === undefined && before?.type !== type) continue;
      changed ||= before?.message !== errorText;
      rejected.clusters.set(
        name,
        errorText === undefined ? undefined : { message: errorText, content: version, proxy, type },
      );
    }
    return changed;
  }

  return {
    handle: (ack) => {
      const { kind, type, proxy } = ack;
      if (dryRuns.handle(ack)) return true;
      if ((type === "extension" || type === "secret") && kind === "accepted") listenerAcks.retryAll(proxy);
      return handlerOf(type)(ack);
    },
    published: () => {
      dryRuns.published();
      return [quarantine.published(), unexplainedNacks.sync()].includes(true);
    },
    retryModules: (extensions) => {
      quarantine.forget(extensions.map((key) => `TrafficExtension ${key}`));
      quarantine.release(isModuleOverride);
    },
    refusals: () =>
      rejections.ofOwn(
        (name, { proxy, content, type = "cluster" }) => content === published(proxy, type, name)?.version,
      ),
    forget: (changes) => {
      quarantine.forget(changes.map(({ kind, key }) => `${kind} ${key}`));
      // A class may have raised the limits at which a script failed to load.
      if (changes.some(({ kind }) => kind === "MeshConfig" || kind === "GatewayClass"))
        quarantine.release(hitScriptLimit);
      if (changes.some(({ kind }) => kind === "MeshConfig")) quarantine.release(isListenerOwner);
      const secretsAndConfigMaps = changes.filter(({ kind }) => kind === "Secret" || kind === "ConfigMap");
      if (secretsAndConfigMaps.length > 0)
        quarantine.release((object) => secretsAndConfigMaps.some(({ key }) => mayReferToSource(object, key)));
    },
    close: () => {
      listenerAcks.close();
      secretAcks.close();
    },
  };
}
