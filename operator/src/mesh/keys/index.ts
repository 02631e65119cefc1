export { createRootsPublisher } from "./roots-bundle.ts";
export { createMeshKeyIssuer, type MeshKeyIssuer } from "./issued-keys.ts";
