import type { Graph, Table } from "../core/lib/index.ts";
import type { ResourceBuild, ResourceType, XdsProblem } from "./resource.ts";

/** Collects what Envoy would reject in all xDS resources into one table, by `<type> <number> <key of the build>`. */
export function createProblems(
  graph: Graph,
  builds: { readonly [type in ResourceType]?: Table<ResourceBuild> },
): Table<XdsProblem> {
  const tables = new Map(Object.entries(builds));
  const keysOf = [...tables].map(([type, table]) =>
    graph.index(`xds ${type} problems`, table, ({ problems }, key) =>
      problems.map((_, index) => `${type} ${index} ${key}`),
    ),
  );
  return graph.join("xds problems", {
    keysOf,
    compute: (problemKey) => {
      const [type = "", index, ...key] = problemKey.split(" ");
      return tables.get(type)?.get(key.join(" "))?.problems[Number(index)];
    },
    equal: Object.is,
  });
}
