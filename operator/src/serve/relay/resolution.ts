// Decides what one Envoy gets for a Wasm or dynamic module: its file, an earlier revision, or nothing yet.
import type { ModuleState, ReadyModule, RunningModuleStore, WantedModule } from "../../modules/index.ts";
import type { NativeBuild } from "./build.ts";

export type ModuleResolution =
  | { readonly kind: "pending" }
  /** The module is no longer wanted. Routes lose their configuration for it; a filter waits for its next version. */
  | { readonly kind: "obsolete" }
  /**
   * The module cannot be used. With `isPassing`, its source does not respond or this Envoy cannot load it, so an
   * earlier revision may be used instead.
   */
  | { readonly kind: "failed"; readonly failOpen: boolean; readonly isPassing?: true }
  /** Envoy runs an earlier revision, because it cannot get or load this one, or is not a canary. */
  | { readonly kind: "previous"; readonly build: NativeBuild; readonly file?: ReadyFile }
  | ReadyFile;

export type ReadyFile = Pick<ReadyModule, "kind" | "sha256" | "acceptsRouteConfig" | "startsThreads"> & {
  /** The file's path in the cache of this process. Empty for a file that only Envoy may have. */
  readonly path: string;
  /** Where Envoy keeps what it downloads. Undefined if it reads `path` instead. */
  readonly downloadFolder: string | undefined;
  /**
   * A number that changes the filter's bytes, so that Envoy loads it anew. Envoy 1.40 accepts a filter unchecked if it
   * equals the previous one, even if it rejected that one for a missing download.
   */
  readonly variant?: number;
};

export const readyFile = (
  { sha256, acceptsRouteConfig, startsThreads }: Pick<ReadyModule, "sha256" | "acceptsRouteConfig" | "startsThreads">,
  path: string,
  downloadFolder: string | undefined,
): ReadyFile => ({
  kind: "ready",
  sha256,
  acceptsRouteConfig,
  path,
  downloadFolder,
  ...(startsThreads && { startsThreads }),
});

/** The module that serves: the wanted one, or its predecessor. */
export const servingModuleOf = (state: ModuleState | undefined): ReadyModule | undefined =>
  state?.kind === "ready" ? state : state?.previous;

/** An unknown `key` counts as pending, since a newer resource or a newer list of modules is on its way. */
export const resolveModule = (
  store: RunningModuleStore,
  key: string,
  desiredModule: WantedModule | undefined,
  downloadFolder?: string,
): ModuleResolution => resolveState(store, store.state(key), desiredModule, downloadFolder);

export function resolveState(
  store: Pick<RunningModuleStore, "fileOf">,
  state: ModuleState | undefined,
  desiredModule: WantedModule | undefined,
  downloadFolder: string | undefined,
): ModuleResolution {
  const module = servingModuleOf(state);
  const path = module && store.fileOf(module.sha256);
  if (module !== undefined && path !== undefined) return readyFile(module, path, downloadFolder);
  if (state?.kind !== "failed") return { kind: "pending" };
  const failOpen = desiredModule?.request.failOpen === true;
  return { kind: "failed", failOpen, ...(state.reason === "FetchFailed" && { isPassing: true }) };
}
