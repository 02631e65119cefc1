import { createTranslation } from "../../gatewayapi/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { createXdsTables } from "../../xds/index.ts";
import { createServedLimits } from "./leaving-limits.ts";
import type { ReconcilerOptions } from "./reconciler-types.ts";
import type { ReconcilerSources } from "./sources.ts";
import { createServedListeners } from "./transitions.ts";

export type ReconcilerTables = ReturnType<typeof createTables>;

/** Derives the translation from the sources, and the xDS resources from the translation. */
export function createTables(
  graph: Graph,
  sources: ReconcilerSources,
  time: Table<number>,
  options: ReconcilerOptions,
) {
  const { providers, databases, rejections, memory, ...inputs } = sources;
  const translation = createTranslation(graph, {
    ...inputs,
    memory: memory.table,
    ...(options.keepsClasses && {
      classesInUse: graph.index("classesInUse", memory.table, (kept) =>
        kept.kind === "Gateway" ? [kept.className] : [],
      ),
    }),
    ...(options.providers && { providers }),
    ...(options.modules?.databases && { databases }),
    refusedListeners: rejections.all.listeners,
    refusedClusters: rejections.all.clusters,
    quarantine: rejections.all.objects,
    checkExtension: options.checkExtension,
    settings: options.settings,
    clock: time,
  });
  const { ir } = translation;
  const { served, overlapping } = createServedListeners(graph, ir.listeners);
  const { chainLimits, leavingLimits } = createServedLimits(graph, ir);
  const xds = createXdsTables(graph, { ...ir, listeners: served, chainLimits }, options.needsHost, options.settings);
  return { translation, ir, xds, overlapping, leavingLimits };
}
