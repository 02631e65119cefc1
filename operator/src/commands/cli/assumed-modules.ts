import type { ModuleStore, WantedModule } from "../../modules/index.ts";

/**
 * Reports each module as ready without fetching it. For a module that is not ready, translation would apply its
 * extension's `failStrategy`.
 */
export function createAssumedModules(): ModuleStore & { readonly isUsed: () => boolean } {
  let wanted: ReadonlyMap<string, WantedModule> = new Map();
  const source = { kind: "http", url: "https://assumed.invalid/", cluster: "assumed" } as const;
  return {
    want: (modules) => {
      wanted = modules;
    },
    state: (key) => {
      const { settings = "" } = wanted.get(key) ?? {};
      return { kind: "ready", sha256: "0".repeat(64), settings, source, acceptsRouteConfig: true };
    },
    onChange: () => () => undefined,
    close: () => Promise.resolve(),
    isUsed: () => wanted.size > 0,
  };
}
