export { runNode, type NodeEnd } from "./run-node.ts";
