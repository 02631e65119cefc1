export { createMeshNodeManager, type MeshNodeManager } from "./nodes.ts";
