export {
  /** @deprecated */ type Agent,
  /** @deprecated */ type AgentOptions,
  /** @deprecated */ fetchModule,
  /** @deprecated */ type FetchModuleOptions,
  /** @deprecated */ startAgent,
} from "../serve/agent/index.ts";
