export {
  /** @deprecated */ type NodeEnd,
  /** @deprecated */ runNode,
  /** @deprecated */ type RunNodeOptions,
} from "../commands/node/index.ts";
