import type {
  RouteMatchSchema,
  RouteSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { Init } from "../../core/proto/index.ts";

export type RouteInit = Omit<Init<typeof RouteSchema>, "match"> & { match?: Init<typeof RouteMatchSchema> };
