import type { Ir } from "../../core/ir/index.ts";
import { compareText, type Graph } from "../../core/lib/index.ts";
import type { FilterConfigs } from "../filters/index.ts";
import { buildNativeFilter } from "../native/index.ts";
import { moduleFilterName } from "./native.ts";
import { moduleWrapperConfig } from "./slot.ts";

/**
 * Returns a route table's own instances of dynamic module filters, by the table's key. It has one for each module that
 * one of its routes configures (overrides).
 */
export function createTableModules(graph: Graph, ir: Pick<Ir, "virtualHosts">): (routeTable: string) => FilterConfigs {
  const hostsOf = graph.index("xds hosts with overrides", ir.virtualHosts, ({ modules, routeTable }) =>
    modules ? [routeTable] : [],
  );
  return (routeTable) => {
    const modules = [...(hostsOf.get(routeTable) ?? [])].flatMap((host) => ir.virtualHosts.get(host)?.modules ?? []);
    const byName = new Map(modules.map(({ extension, builds }) => [extension, builds]));
    return Object.fromEntries(
      [...byName]
        .toSorted(([left], [right]) => compareText(left, right))
        .flatMap(([extension, builds]) =>
          builds.flatMap((code) =>
            Object.entries(moduleWrapperConfig(moduleFilterName(extension, code), buildNativeFilter(code))),
          ),
        ),
    );
  };
}
