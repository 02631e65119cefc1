import { join } from "node:path";
import { userCacheFolder } from "../core/lib/index.ts";
import type { ModuleStoreOptions } from "./create-store.ts";
import { readDockerAuths } from "./oci/docker-config.ts";

/** The options for fetching modules on a user's machine: their cache, `docker login`, and registries on localhost. */
export const userStoreOptions = (env: NodeJS.ProcessEnv): Omit<ModuleStoreOptions, "logger"> => ({
  cacheFolder: join(userCacheFolder(env), "modules"),
  allowsLoopback: true,
  defaultCredentials: () => readDockerAuths(env),
});
