import type { RequestFilter, Route } from "../../core/ir/index.ts";

/** Names of the clusters that a route sends requests to, and that its filters call. */
export const clusterNamesOf = ({ action, filters = [] }: Route): readonly string[] => [
  ...(action.kind === "forward" ? [...action.backends, ...action.mirrors].map(({ cluster }) => cluster) : []),
  ...(action.kind === "forward" ? action.backends.flatMap(({ upgradeClusters = [] }) => upgradeClusters) : []),
  ...serversAskedBy(filters),
];

/** Names of the clusters that filters call. */
export const serversAskedBy = (filters: readonly RequestFilter[]): readonly string[] =>
  filters.flatMap((filter) => ("cluster" in filter ? [filter.cluster] : []));
