// Matches label selectors with labels, without comparing each selector with each pod.
import type { Pod } from "@gatewright/crd-types/core/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { type BackendKind, podLabelsOf, type StoredKinds } from "../../core/store/index.ts";

type SelectorLabels = Readonly<Record<string, string>>;

export type PodSelector = { readonly namespace: string; readonly labels: SelectorLabels };

/** The pods of a backend's selector, in no order. */
export type PodsOf = (selector: PodSelector) => readonly Pod[];

export function podSelectorOf(object: StoredKinds[BackendKind]): PodSelector | undefined {
  const labels = podLabelsOf(object);
  return labels && { namespace: object.metadata.namespace ?? "", labels };
}

/** A key that identifies a selector by its content. */
export const selectorKey = ({ namespace, labels }: PodSelector): string =>
  keyFor(namespace, sortedLabelNames(labels), labels);

const keyFor = (namespace: string, names: readonly string[], labels: SelectorLabels): string =>
  JSON.stringify([namespace, names.map((name) => [name, labels[name]])]);

const sortedLabelNames = (labels: SelectorLabels): readonly string[] => Object.keys(labels).toSorted();

/**
 * Returns a function that gives the `selectorKey`s that may select an object with these labels. The function reads only
 * which combinations of label names occur in selectors, not their values, so a new selector recomputes few of its
 * callers.
 */
export function createSelectorMatcher<V>(
  graph: Graph,
  table: Table<V>,
  selectorOf: (value: V) => PodSelector | undefined,
): (labelled: PodSelector) => readonly string[] {
  /** Builds a table whose keys are the paths that selectors have. A path is a namespace, then sorted label names. */
  const indexLabelPaths = (name: string, pathsOf: (path: readonly string[]) => readonly (readonly string[])[]) => {
    const paths = graph.index(`${table.name}${name}Index`, table, (value) => {
      const selector = selectorOf(value);
      const found = selector === undefined ? [] : pathsOf([selector.namespace, ...sortedLabelNames(selector.labels)]);
      return found.map((path) => path.join(" "));
    });
    return graph.join(`${table.name}${name}`, { keysOf: [paths], compute: () => true });
  };
  const completePaths = indexLabelPaths("LabelNames", (path) => [path]);
  const pathPrefixes = indexLabelPaths("LabelPrefixes", (path) =>
    path.map((_, length) => path.slice(0, length)).slice(1),
  );

  return ({ namespace, labels }) => {
    const walk = (chosenNames: readonly string[], rest: readonly string[]): readonly string[] => {
      const path = [namespace, ...chosenNames].join(" ");
      const longer = pathPrefixes.get(path)
        ? rest.flatMap((name, at) => walk([...chosenNames, name], rest.slice(at + 1)))
        : [];
      return completePaths.get(path) ? [keyFor(namespace, chosenNames, labels), ...longer] : longer;
    };
    return walk([], sortedLabelNames(labels));
  };
}
