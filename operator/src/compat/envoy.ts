export * from "../serve/envoy/index.ts";
export { createWatchdog as createGuard, type Watchdog as Guard } from "../serve/envoy/index.ts";
