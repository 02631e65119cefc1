// Helps to build a table with the desired status of each object of one kind.
import type { Graph, MapOptions, Table } from "../../core/lib/index.ts";
import { problemsOfConditions, withObservedGeneration } from "../conditions.ts";
import type { DesiredCondition, DesiredStatus } from "../views.ts";

type StatusOptions<From> = MapOptions<Omit<DesiredStatus, "kind" | "key">, From>;

export function deriveStatuses<From>(
  graph: Graph,
  kind: DesiredStatus["kind"],
  { from, compute }: StatusOptions<From>,
): Table<DesiredStatus> {
  return graph.map(`statusOf${kind}`, {
    sharesParts: true,
    from,
    compute: (value, key) => {
      const found = compute(value, key);
      return found && { kind, key, ...found };
    },
  });
}

export function statusWithConditions(
  object: { readonly metadata: { readonly generation?: number } } | undefined,
  conditions: readonly DesiredCondition[],
  extraFields: object = {},
) {
  const generation = object?.metadata.generation ?? 0;
  return {
    generation,
    status: { conditions: withObservedGeneration(generation, conditions), ...extraFields },
    problems: problemsOfConditions(conditions),
  };
}
