import { homedir } from "node:os";
import { isAbsolute, join, resolve } from "node:path";

/** The folder for downloads: `$GATEWRIGHT_CACHE`, else the system's cache folder for this user. */
export function userCacheFolder(env: NodeJS.ProcessEnv = process.env): string {
  if (env["GATEWRIGHT_CACHE"]) return resolve(env["GATEWRIGHT_CACHE"]);
  // The XDG specification says to ignore relative paths.
  const xdg = env["XDG_CACHE_HOME"];
  if (xdg !== undefined && isAbsolute(xdg)) return join(xdg, "gatewright");
  const home = env["HOME"] ?? homedir();
  return process.platform === "darwin"
    ? join(home, "Library", "Caches", "gatewright")
    : join(home, ".cache", "gatewright");
}
