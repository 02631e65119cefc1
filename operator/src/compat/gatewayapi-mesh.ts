// Keeps the released import path `gatewayapi/mesh` working for existing programs. The operator does not use it.
import * as steps from "../gatewayapi/mesh/index.ts";
import { takingInEffect } from "./in-effect.ts";

export {
  /** @deprecated */ portCarriesHttp as carriesRequests,
  /** @deprecated */ createCapturedListeners,
  /** @deprecated */ createMesh,
  /** @deprecated */ createMeshRoutes,
  /** @deprecated */ createMeshGrants as createNodesGrants,
  /** @deprecated */ type FilteredPorts,
  /** @deprecated */ indexCapturedTables,
  /** @deprecated */ isHeadless,
  /** @deprecated */ meshSettingsOf,
  /** @deprecated */ type MeshView,
  /** @deprecated */ tcpPortsOf,
  /** @deprecated */ withMeshEntry as withNodes,
  /** @deprecated */ type XMeshView,
} from "../gatewayapi/mesh/index.ts";

/** @deprecated */
export const createXMeshes: typeof steps.createXMeshes = takingInEffect(steps.createXMeshes);
