// Tests share what takes long to download or build, and nothing else that is in the user's cache.
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { userCacheFolder } from "../../operator/src/core/lib/cache-folder.ts";

const sharedNames = ["compiled", "envoy", "image", "lab", "releases", "tools"] as const;

/** Returns the real path of a shared folder, since installed programs may remember it for longer than a link lasts. */
export function sharedCacheFolder(name: (typeof sharedNames)[number]): string {
  const folder = path.join(userCacheFolder(), name);
  return existsSync(folder) ? realpathSync(folder) : folder;
}

/**
 * Gives this process, and those that it starts, an empty cache with links to the shared folders. The product saves
 * modules and keys by URL, and ports are reused. So in the user's cache, a test could find what another has fetched.
 */
export function useOwnCache(): void {
  const own = mkdtempSync(path.join(tmpdir(), "gatewright-cache-"));
  process.on("exit", () => rmSync(own, { recursive: true, force: true }));
  for (const name of sharedNames) {
    const shared = sharedCacheFolder(name);
    mkdirSync(shared, { recursive: true });
    symlinkSync(shared, path.join(own, name), "junction");
  }
  process.env["GATEWRIGHT_CACHE"] = own;
}
