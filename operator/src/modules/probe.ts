import { commandClock, messageOf } from "../core/lib/index.ts";
import { createModuleCache } from "./cache/module-cache.ts";
import { ModuleFault } from "./fault.ts";
import { createFetcher, type FetcherOptions } from "./fetcher.ts";
import type { ModuleFailure, WantedModule } from "./types.ts";

/** Fetches and verifies a wasm or dynamic module once, without running it. Resolves to the failure, if any. */
export type ModuleProbe = (wanted: WantedModule) => Promise<ModuleFailure | undefined>;

const timeoutMs = 600_000;

export function createModuleProbe(options: FetcherOptions & { readonly cacheFolder: string }): ModuleProbe {
  const { obtain } = createFetcher(createModuleCache(options.cacheFolder), commandClock, options);
  return (wanted) =>
    obtain(wanted, AbortSignal.timeout(timeoutMs), () => undefined).then(
      () => undefined,
      (error: unknown) => ({
        reason: error instanceof ModuleFault ? error.reason : "FetchFailed",
        message: messageOf(error),
      }),
    );
}
