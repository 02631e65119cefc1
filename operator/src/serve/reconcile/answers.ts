import { parseQuarantineKey } from "../../gatewayapi/index.ts";
import {
  type ConfigurationKey,
  parsePartName,
  routeTableKeyOf,
  useKey,
  type VirtualHost,
  virtualHostKeyOf,
} from "../../core/ir/index.ts";
import type { Answer, Clock, Graph, Logger, ResourceType } from "../../core/lib/index.ts";
import { createListenerAnswers } from "./listener-answers.ts";
import type { Publisher } from "./publisher.ts";
import { createQuarantine, type Quarantine } from "./quarantine.ts";
import type { SharedRejection } from "./rejections.ts";
import type { Sources } from "./sources.ts";
import type { Tables } from "./tables.ts";

export type Answers = {
  readonly quarantine: Quarantine;
  /** Call it between rounds, because it reads tables. Returns whether another round is needed. */
  readonly handle: (answer: Answer) => boolean;
  /** Gives these TrafficExtensions and all overrides another chance, because the builds of their modules have changed. */
  readonly retryModules: (extensions: readonly string[]) => void;
  readonly refusals: () => readonly SharedRejection[];
  readonly close: () => void;
};

type Options = { readonly publisher: Publisher | undefined; readonly clock: Clock; readonly logger: Logger };

/** Turns the answers of Envoys into rejections of the listeners, clusters and objects that caused them. */
export function createAnswers(
  graph: Graph,
  { store, rejections, contentOfSuspect }: Sources,
  { ir, xds }: Tables,
  { publisher, clock, logger }: Options,
): Answers {
  const rejected = rejections.own;
  const quarantine = createQuarantine(
    rejected.objects,
    {
      virtualHostsIn: ({ proxy, type }, { name, version }) =>
        publishedVersion(proxy, type, name) === version ? virtualHostsOf(type, name) : [],
      extensionsIn: (proxy, name) => xds.extensionGroups.get(useKey(proxy, name))?.extensions ?? [],
      limitsIn: (name) => limitsIn(name).map(({ origin }) => origin),
      publishedVersion,
      contentOf: contentOfSuspect,
      isRejectedElsewhere: rejections.isRejectedElsewhere,
    },
    logger,
  );

  const listenersByName = graph.index("listeners by name", ir.listeners, ({ proxy, name }) => [useKey(proxy, name)]);
  const listenerAnswers = createListenerAnswers({
    rejected: rejected.listeners,
    quarantine: rejected.objects,
    find: (proxy, name) => {
      const [key] = listenersByName.get(useKey(proxy, name)) ?? [];
      const listener = key === undefined ? undefined : ir.listeners.get(key);
      return key === undefined || listener === undefined ? undefined : { key, listener };
    },
    contentOf: contentOfSuspect,
    retry: (proxy, type, name) => publisher?.retry(proxy, type, name),
    clock,
  });

  /**
   * Whether a suspect, an object that may have caused a rejection, overrides a module's configuration. Envoy may accept
   * such an object with one build of the module, and reject it with another.
   */
  function isOverride(suspect: string): boolean {
    const { kind, key } = parseQuarantineKey(suspect);
    if (kind !== "HTTPFilter") return kind === "EnvoyFilter";
    return store.objects.HTTPFilter.get(key)?.spec.moduleOverride !== undefined;
  }

  function publishedVersion(proxy: ConfigurationKey, type: ResourceType, name: string): string | undefined {
    return xds[type].get(useKey(proxy, name))?.version;
  }

  function limitsIn(name: string) {
    return parsePartName(name) ? xds.hostsOfPart(name).flatMap(xds.limitsOfHost) : xds.limitsIn(routeTableKeyOf(name));
  }

  function virtualHostsOf(type: ResourceType, name: string): readonly VirtualHost[] {
    return [...keysOfHosts(type, name)].flatMap((key) => ir.virtualHosts.get(key) ?? []);
  }

  function keysOfHosts(type: ResourceType, name: string): Iterable<string> {
    if (type === "virtualHost") return [virtualHostKeyOf(name)];
    if (parsePartName(name)) return xds.hostsOfPart(name);
    const table = routeTableKeyOf(name);
    // For a table with VHDS, accepting the table says nothing about its virtual hosts.
    return ir.routeTables.get(table)?.discovery === "vhds" ? [] : (ir.virtualHostsOf.get(table) ?? []);
  }

  function handlerOf(type: ResourceType): (answer: Answer) => boolean {
    if (type === "listener") return listenerAnswers.handle;
    return type === "cluster" ? handleClusters : quarantine.handle;
  }

  /**
   * Records Envoy's answer about clusters. Clusters of the same name are equal in all configurations, so the answer
   * applies to all of those, until a later answer replaces it.
   */
  function handleClusters({ kind, proxy, resources, message }: Answer): boolean {
    let changed = false;
    for (const { name, version } of resources) {
      const words = kind === "refused" ? message : undefined;
      changed ||= rejected.clusters.get(name)?.message !== words;
      rejected.clusters.set(name, words === undefined ? undefined : { message: words, content: version, proxy });
    }
    return changed;
  }

  return {
    quarantine,
    handle: (answer) => {
      if (answer.type === "extension" && answer.kind === "accepted") listenerAnswers.retryAll(answer.proxy);
      return handlerOf(answer.type)(answer);
    },
    retryModules: (extensions) => {
      quarantine.forget(extensions.map((key) => `TrafficExtension ${key}`));
      quarantine.release(isOverride);
    },
    refusals: () =>
      rejections.ofOwn({
        object: (key) => !quarantine.isSought(key),
        cluster: (name, { proxy, content }) => content === publishedVersion(proxy, "cluster", name),
      }),
    close: listenerAnswers.close,
  };
}
