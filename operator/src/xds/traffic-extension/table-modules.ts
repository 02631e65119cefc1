import type { Ir } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import type { FilterConfigs } from "../filters/index.ts";
import { buildNativeFilter } from "../native/index.ts";
import { nativeName } from "./native.ts";
import { fillSlot } from "./slot.ts";

/** Returns the dynamic modules that a route table owns, by its key: none unless one of its routes has an override. */
export function createTableModules(graph: Graph, ir: Pick<Ir, "virtualHosts">): (routeTable: string) => FilterConfigs {
  const hostsOf = graph.index("xds hosts with overrides", ir.virtualHosts, ({ modules, routeTable }) =>
    modules ? [routeTable] : [],
  );
  return (routeTable) => {
    // All hosts of a table have the same extensions.
    const [host] = hostsOf.get(routeTable) ?? [];
    const modules = host === undefined ? [] : (ir.virtualHosts.get(host)?.modules ?? []);
    return Object.fromEntries(
      modules.flatMap(({ extension, builds }) =>
        builds.flatMap((code) => Object.entries(fillSlot(nativeName(extension, code), buildNativeFilter(code)))),
      ),
    );
  };
}
