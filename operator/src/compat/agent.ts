// Keeps the released import path `agent` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ type Agent,
  /** @deprecated */ type AgentOptions,
  /** @deprecated */ fetchModule,
  /** @deprecated */ type FetchModuleOptions,
  /** @deprecated */ startAgent,
} from "../serve/agent/index.ts";
