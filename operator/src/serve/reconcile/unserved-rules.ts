import { gatewayOf } from "../../core/ir/index.ts";
import type { Graph, SourceTable, Table } from "../../core/lib/index.ts";
import { routeKey, type UnservedRule } from "../../gatewayapi/index.ts";
import type { XdsProblem } from "../../xds/index.ts";

/**
 * Tells route statuses which rules Envoy would reject. Statuses are computed before Envoy's resources are built, so
 * they read that from an input table. The returned function updates that table, and tells whether the graph must settle
 * again.
 */
export function followUnservedRules(
  graph: Graph,
  problems: Table<XdsProblem>,
  target: SourceTable<readonly UnservedRule[]>,
): () => boolean {
  const problemsByRoute = graph.index("xds problems of objects", problems, ({ origin }) =>
    origin?.kind === "HTTPRoute" || origin?.kind === "GRPCRoute"
      ? [routeKey(origin.kind, `${origin.namespace}/${origin.name}`)]
      : [],
  );
  const rules = graph.map("unserved rules of objects", {
    from: problemsByRoute,
    compute: (problemKeys): readonly UnservedRule[] =>
      [...problemKeys].toSorted().flatMap((each) => {
        const { proxy, origin, violations = [] } = problems.get(each) ?? {};
        const field = origin?.field ?? "";
        return violations.flatMap(({ message }) => (proxy ? { gateway: gatewayOf(proxy), field, message } : []));
      }),
  });
  const changes = rules.watch();
  return () => {
    const keys = changes.take();
    for (const key of keys) target.set(key, rules.get(key));
    return keys.size > 0;
  };
}
