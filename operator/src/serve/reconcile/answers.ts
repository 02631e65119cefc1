import { parseQuarantineKey } from "../../gatewayapi/index.ts";
import { type ConfigurationKey, useKey } from "../../core/ir/index.ts";
import {
  type Answer,
  type Clock,
  type Graph,
  isScriptOverLimit,
  type Logger,
  type ResourceType,
} from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import { createListenerAnswers } from "./listener-answers.ts";
import type { Publisher } from "./publisher.ts";
import { createQuarantine, type Quarantine } from "./quarantine.ts";
import type { SharedRejection } from "./rejections.ts";
import type { Sources } from "./sources.ts";
import { suspectsOf } from "./suspects.ts";
import type { Tables } from "./tables.ts";

export type Answers = {
  readonly quarantine: Quarantine;
  /** Call it between rounds, because it reads tables. Returns whether another round is needed. */
  readonly handle: (answer: Answer) => boolean;
  /** Gives these TrafficExtensions and all overrides another chance, because the builds of their modules have changed. */
  readonly retryModules: (extensions: readonly string[]) => void;
  /** Gives the objects that have changed another chance, and the HTTPFilters whose values may have. */
  readonly forget: (changes: readonly Change[]) => void;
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
      suspectsOf: (sent) => suspectsOf(ir, xds, sent),
      isCurrent: ({ proxy, type, name, version }) => publishedVersion(proxy, type, name) === version,
      publish: (proxy, change) => publisher?.publish(proxy, [change]),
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

  /** Whether a suspect is an HTTPFilter that has the name of this Secret or ConfigMap in some reference. */
  function mayRead(suspect: string, source: string): boolean {
    const { kind, key } = parseQuarantineKey(suspect);
    const spec = kind === "HTTPFilter" ? store.objects.HTTPFilter.get(key)?.spec : undefined;
    return spec !== undefined && JSON.stringify(spec).includes(`"name":"${source.split("/").at(-1)}"`);
  }

  const isOverLimit = (suspect: string) => isScriptOverLimit(rejected.objects.get(suspect)?.message ?? "");

  function publishedVersion(proxy: ConfigurationKey, type: ResourceType, name: string): string | undefined {
    return xds[type].get(useKey(proxy, name))?.version;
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
      rejections.ofOwn((name, { proxy, content }) => content === publishedVersion(proxy, "cluster", name)),
    forget: (changes) => {
      quarantine.forget(changes.map(({ kind, key }) => `${kind} ${key}`));
      // A class may have raised the limits at which a script failed to load.
      if (changes.some(({ kind }) => kind === "MeshConfig" || kind === "GatewayClass")) quarantine.release(isOverLimit);
      const values = changes.filter(({ kind }) => kind === "Secret" || kind === "ConfigMap");
      if (values.length > 0) quarantine.release((suspect) => values.some(({ key }) => mayRead(suspect, key)));
    },
    close: listenerAnswers.close,
  };
}
