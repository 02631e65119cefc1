export { fetchModule, type FetchModuleOptions } from "./fetch-module.ts";
export { type AgentOptions, startAgent } from "./start-agent.ts";
