import { gatewayOf, type RouteTable } from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import type { TelemetryView } from "../views.ts";

/** Adds to each route table the names of the span attributes, such as `http.route`, whose values its routes supply. */
export const withRouteAttributes = (
  graph: Graph,
  tables: Table<RouteTable>,
  telemetry: Table<TelemetryView>,
): Table<RouteTable> =>
  graph.derive<RouteTable>("routeTablesWithAttributes", {
    keysOf: [tables],
    compute: (key) => {
      const table = tables.get(key);
      const routeAttributes = table && telemetry.get(gatewayOf(table.proxy))?.tracing?.routeAttributes;
      return table && routeAttributes?.length ? { ...table, routeAttributes } : table;
    },
    equal: deepEqual,
  });
