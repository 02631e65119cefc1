export { type Agent, type AgentOptions, startAgent } from "./start-agent.ts";
