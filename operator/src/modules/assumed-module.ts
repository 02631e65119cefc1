import type { ModuleState, WantedModule } from "./types.ts";

/** A made-up ready state for a wasm or dynamic module, so that offline translation need not fetch it. */
export const assumedModule = ({ settings = "" }: Partial<WantedModule> = {}): ModuleState => ({
  kind: "ready",
  sha256: "0".repeat(64),
  settings,
  source: { kind: "http", url: "https://assumed.invalid/", cluster: "assumed" },
  acceptsRouteConfig: true,
});
