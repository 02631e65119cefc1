export { createCapturedListeners, indexCapturedTables } from "./captured-listeners.ts";
export { createMeshGrants } from "./grants.ts";
export { createMesh, meshSettingsOf, type MeshView, withMeshEntry } from "./mesh.ts";
export { createMeshRoutes, type FilteredPorts } from "./mesh-routes.ts";
export { createXMeshes, type XMeshView } from "./xmeshes.ts";
export { portCarriesHttp } from "./port-protocol.ts";
export { clusterIPsOf, isHeadless, tcpPortsOf } from "./service-ports.ts";
