// Keeps the released import path `node` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ type NodeEnd,
  /** @deprecated */ runNode,
  /** @deprecated */ type RunNodeOptions,
} from "../commands/node/index.ts";
