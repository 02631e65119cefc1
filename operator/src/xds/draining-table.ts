import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import { originalDstClusterName } from "../core/ir/index.ts";
import type { Init } from "../core/proto/index.ts";
import { appendFields, type EncodedResource, encodeResource } from "./resource.ts";

/**
 * Builds the RouteConfiguration for draining connections of the mesh whose own one was removed: a copy of `successor`,
 * or else a table that forwards to the Service's cluster IP.
 */
export function buildDrainingTable(name: string, successor: EncodedResource | undefined): EncodedResource {
  const table = successor ?? encodeResource(RouteConfigurationSchema, passThroughTable);
  // If an encoded message has a field twice, the last value counts. So appending the name replaces it.
  return appendFields(table, RouteConfigurationSchema, { name });
}

const passThroughTable: Init<typeof RouteConfigurationSchema> = {
  virtualHosts: [
    {
      name: originalDstClusterName,
      domains: ["*"],
      routes: [
        {
          match: { pathSpecifier: { case: "prefix", value: "/" } },
          action: {
            case: "route",
            value: { clusterSpecifier: { case: "cluster", value: originalDstClusterName }, timeout: durationFromMs(0) },
          },
        },
      ],
    },
  ],
};
