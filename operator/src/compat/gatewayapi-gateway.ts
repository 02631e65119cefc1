import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { HttpConnectionManager } from "../core/ir/index.ts";
import { keptSlashes } from "../gatewayapi/gateway/index.ts";

export * from "../gatewayapi/gateway/index.ts";

/** @deprecated Filter chains no longer depend on their routes. */
export type TableFeatures = { readonly extensions: readonly string[]; readonly cors: boolean };

/**
 * @deprecated `paths` is now translated with a Gateway's client settings, because its own MeshConfig can set it too.
 */
export const managerOf = (routeTable: string, mesh: MeshConfig | undefined): HttpConnectionManager => ({
  routeTable,
  ...keptSlashes(mesh?.spec?.paths),
});
