// Validates an HTTPFilter's `targetSelectors`, and finds the objects whose labels they match.
import type { HTTPFilter, HTTPFilterSpec, TargetSelector } from "@gatewright/crd-types/config/v1";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { type Store, storedKinds } from "../../core/store/index.ts";
import type { FormProblem } from "../../filters/index.ts";
import { matchesSelector } from "../attach/index.ts";

export type SelectableKind = TargetSelector["kind"];

/** An HTTPFilter's key, and the field of its selector. */
export type FilterSelection = { readonly filter: string; readonly field: string };

type LabelRequirement = NonNullable<TargetSelector["matchExpressions"]>[number];

const isWellFormed = ({ operator, values = [] }: LabelRequirement): boolean =>
  (values.length > 0 ? ["In", "NotIn"] : ["Exists", "DoesNotExist"]).includes(operator);

/** The first mistake in an HTTPFilter's selectors that its schema does not find. */
export function selectorProblem({ targetSelectors = [] }: HTTPFilterSpec): FormProblem | undefined {
  for (const [index, { group = "", kind, matchExpressions = [] }] of targetSelectors.entries()) {
    const field = `spec.targetSelectors[${index}]`;
    if (group !== "" && group !== (storedKinds[kind].group || "core"))
      return { field: `${field}.group`, message: `is not the group of ${kind}; leave it out` };
    const wrong = matchExpressions.findIndex((each) => !isWellFormed(each));
    const message = "In and NotIn need values, and the other operators take none";
    if (wrong !== -1) return { field: `${field}.matchExpressions[${wrong}].values`, message };
  }
  return undefined;
}

/**
 * Whether a selector chooses an object with these labels. A malformed condition matches, so that the targets of an
 * invalid guard fail closed.
 */
export const selectsLabels = (
  { matchLabels = {}, matchExpressions = [] }: TargetSelector,
  labels: Readonly<Record<string, string>> = {},
): boolean => matchesSelector({ matchLabels, matchExpressions: matchExpressions.filter(isWellFormed) }, labels);

/**
 * Returns a function that finds the selectors which choose an object. It reads the object only if its namespace has
 * selectors for its kind.
 */
export function createSelectors(
  graph: Graph,
  { objects }: Store,
): (kind: SelectableKind, key: string) => readonly FilterSelection[] {
  const filters: Table<HTTPFilter> = objects.HTTPFilter;
  const selecting = graph.index("selectingFilters", filters, ({ spec }, key) =>
    (spec.targetSelectors ?? []).map(({ kind }) => `${kind} ${namespaceOf(key)}`),
  );
  // A table of the selectors alone, so that an edit of a filter's configuration repeats no label matching.
  const selectors = graph.map("selectorsOfKind", {
    from: selecting,
    compute: (keys, scope) =>
      [...keys]
        .toSorted(compareText)
        .flatMap((filter) =>
          (filters.get(filter)?.spec.targetSelectors ?? [])
            .map((selector, index) => ({ filter, field: `spec.targetSelectors[${index}]`, selector }))
            .filter(({ selector }) => scope.startsWith(`${selector.kind} `)),
        ),
  });
  return (kind, key) => {
    const all = selectors.get(`${kind} ${namespaceOf(key)}`);
    const object = all && objects[kind].get(key);
    if (all === undefined || object === undefined) return none;
    return all
      .filter(({ selector }) => selectsLabels(selector, object.metadata.labels))
      .map(({ filter, field }) => ({ filter, field }));
  };
}

const none: readonly FilterSelection[] = [];
