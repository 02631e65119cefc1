// An entry point of its own: the agent builds these filters too, and needs nothing else of `xds`.
export { buildNativeFilter, dynamicModuleFields } from "./filter.ts";
export { buildModuleFile } from "./module-file.ts";
export { buildCapabilities, contextCapabilities } from "./wasm-capabilities.ts";
