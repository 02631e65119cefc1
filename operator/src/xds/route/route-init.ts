import type {
  RouteMatchSchema,
  RouteSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { Init } from "../../core/proto/index.ts";

export type RouteInit = Omit<Init<typeof RouteSchema>, "match"> & { match?: Init<typeof RouteMatchSchema> };

export const everyPath = { pathSpecifier: { case: "prefix", value: "/" } } as const;

/** A route for which Envoy itself returns just a status. */
export const statusRoute = (name: string, match: NonNullable<RouteInit["match"]>, status: number): RouteInit => ({
  name,
  match,
  action: { case: "directResponse", value: { status } },
});
