import { gatewayOf, type RouteTable } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { TelemetryView } from "../views.ts";

/** Adds to each route table the names of the span attributes, such as `http.route`, whose values its routes supply. */
export const withRouteAttributes = (
  graph: Graph,
  tables: Table<RouteTable>,
  telemetry: Table<TelemetryView>,
): Table<RouteTable> =>
  graph.map("routeTablesWithAttributes", {
    from: tables,
    compute: (table): RouteTable => {
      const routeAttributes = telemetry.get(gatewayOf(table.proxy))?.tracing?.routeAttributes;
      return routeAttributes?.length ? { ...table, routeAttributes } : table;
    },
  });
