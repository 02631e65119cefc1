import type { RequestFilter, Route, WeightedBackend } from "../../core/ir/index.ts";

/** Names of the clusters that a route sends requests to, and that its filters call. */
export const clusterNamesOf = ({ action, filters = [], extensions }: Route): readonly string[] => [
  ...(action.kind === "forward" ? [...action.backends, ...action.mirrors].flatMap(clustersOfBackend) : []),
  ...serversAskedBy([...filters, ...extensions]),
];

const clustersOfBackend = ({
  cluster,
  upgradeClusters = [],
  filters,
}: Pick<WeightedBackend, "cluster" | "upgradeClusters" | "filters">): readonly string[] => [
  cluster,
  ...upgradeClusters,
  ...(filters ? serversAskedBy([...filters.first, ...filters.last]) : []),
];

/** Names of the clusters that filters call. */
export const serversAskedBy = (filters: readonly RequestFilter[]): readonly string[] =>
  filters.flatMap(({ servers = [] }) => servers.map(({ cluster }) => cluster));
