export { runNode, type NodeEnd, type RunNodeOptions } from "./run-node.ts";
