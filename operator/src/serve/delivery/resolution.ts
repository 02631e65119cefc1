import type { ModuleState, ReadyModule, RunningModuleStore, WantedModule } from "../../modules/index.ts";
import type { Build } from "./native-filter.ts";

/** What one Envoy gets for a module. */
export type Resolution =
  | { readonly kind: "pending" }
  /** Routes lose their configuration for it; a filter waits for its next version. */
  | { readonly kind: "obsolete" }
  | { readonly kind: "failed"; readonly failOpen: boolean }
  /** Envoy cannot get the file, and keeps a build that it has. */
  | { readonly kind: "previous"; readonly build: Build }
  | {
      readonly kind: "ready";
      readonly sha256: string;
      /** In the cache of this process. Empty for a file that Envoy is known to have. */
      readonly path: string;
      /** Where Envoy keeps what it downloads. Undefined if it reads `path` instead. */
      readonly downloadFolder: string | undefined;
      readonly acceptsRouteConfig: boolean;
    };

/** The module that serves: the wanted one, or its predecessor. */
export const usableOf = (state: ModuleState | undefined): ReadyModule | undefined =>
  state?.kind === "ready" ? state : state?.previous;

/** An unknown order is pending: a newer resource or a newer list of orders is on its way. */
export function resolveModule(
  store: RunningModuleStore,
  key: string,
  wanted: WantedModule | undefined,
  downloadFolder?: string,
): Resolution {
  const state = store.state(key);
  const module = usableOf(state);
  const path = module && store.fileOf(module.sha256);
  if (module !== undefined && path !== undefined)
    return {
      kind: "ready",
      sha256: module.sha256,
      path,
      downloadFolder,
      acceptsRouteConfig: module.acceptsRouteConfig,
    };
  return state?.kind === "failed"
    ? { kind: "failed", failOpen: wanted?.request.failOpen === true }
    : { kind: "pending" };
}
