// Programs from registries, installed once in the user's cache.
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { withLock } from "../../codegen/src/run/lock.ts";
import { mustRun } from "../lab/run-command.ts";
import { sharedCacheFolder } from "./cache-folders.ts";
import { withProgress } from "./progress.ts";

export async function installOnce(name: string, commandFor: (folder: string) => readonly string[]): Promise<string> {
  const folder = path.join(sharedCacheFolder("tools"), name.replaceAll(/[^\w.]+/g, "-"));
  const done = path.join(folder, "installed");
  await withLock(
    `${folder}.lock`,
    () => undefined,
    async () => {
      if (existsSync(done)) return;
      await withProgress(`downloading ${name}, once`, () => mustRun(commandFor(folder)));
      await writeFile(done, "");
    },
  );
  return folder;
}

/** Returns the folder with the programs of these packages of conda-forge. */
export async function fromCondaForge(packages: readonly string[]): Promise<string> {
  const create = ["micromamba", "create", "--yes", "--quiet", "--channel=conda-forge", ...packages];
  return path.join(await installOnce(packages.join(), (prefix) => [...create, `--prefix=${prefix}`]), "bin");
}
