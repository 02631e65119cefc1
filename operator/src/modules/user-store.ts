import { readFile } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { fieldOf, isFields, Sensitive, userCacheFolder } from "../core/lib/index.ts";
import type { ModuleStoreOptions } from "./create-store.ts";

/** How a store works on a user's own machine: with their cache, their `docker login`, and registries on localhost. */
export const userStoreOptions = (env: NodeJS.ProcessEnv): Omit<ModuleStoreOptions, "logger"> => ({
  cacheFolder: join(userCacheFolder(env), "modules"),
  allowsLoopback: true,
  defaultCredentials: () => readDockerConfig(env["DOCKER_CONFIG"] || join(env["HOME"] ?? homedir(), ".docker")),
});

async function readDockerConfig(folder: string): Promise<Sensitive | undefined> {
  try {
    const text = await readFile(join(folder, "config.json"), "utf8");
    return isFields(fieldOf(JSON.parse(text), "auths")) ? new Sensitive(text) : undefined;
  } catch {
    return undefined;
  }
}
