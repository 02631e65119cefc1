import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Graph } from "../../core/lib/index.ts";
import { createHostShares, type HostShares } from "../attach/index.ts";
import type { ClientSources } from "./client-settings.ts";

const listOf = (config: MeshConfig | undefined) =>
  config?.spec?.hostOwners?.length ? config.spec.hostOwners : undefined;

/** A Gateway has the `hostOwners` of its class and those of its own MeshConfig. Both must allow the use of a host. */
export const createSharesOfGateways = (graph: Graph, { own, classes, parameters }: ClientSources): HostShares =>
  createHostShares(graph, {
    // The key of a Gateway has a slash, so it is never the name of a class.
    uses: graph.index("ownerListUses", own, ({ spec }, key) => [`${key} ${spec.gatewayClassName}`, `${key} ${key}`]),
    lists: [
      graph.map("ownersOfClass", { from: classes, compute: ({ mesh }) => listOf(mesh) }),
      graph.map("ownersOfGateway", {
        from: parameters,
        compute: (stated) => (stated.kind === "valid" ? listOf(stated.config) : undefined),
      }),
    ],
  });
