// Files and folders that several processes need, and that only the first of them makes.
import { hash } from "node:crypto";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { withLock } from "../../codegen/src/run/lock.ts";

type Make = (unfinished: string) => Promise<unknown>;

/** Makes the file or folder `place` unless it exists. An interrupted run leaves none. */
export function makeOnce(place: string, make: Make): Promise<void> {
  return withLock(
    `${place}.lock`,
    () => undefined,
    async () => {
      if (existsSync(place)) return;
      const unfinished = `${place}.new`;
      await rm(unfinished, { recursive: true, force: true });
      await make(unfinished);
      await rename(unfinished, place);
    },
  );
}

const runVariable = "GATEWRIGHT_TEST_RUN";

/** A folder that lasts until the first process that asks for it ends. The processes that it starts afterwards share it. */
export function runFolder(): string {
  const inherited = process.env[runVariable];
  if (inherited !== undefined) return inherited;
  const folder = mkdtempSync(path.join(tmpdir(), "gatewright-run-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  process.env[runVariable] = folder;
  return folder;
}

/** Makes a file or folder that depends only on the sources and on `key`. Returns its path, which tests must not write to. */
export async function oncePerRun(key: string, make: Make): Promise<string> {
  const place = path.join(runFolder(), hash("sha1", key));
  await makeOnce(place, make);
  return place;
}

export const textOncePerRun = async (key: string, make: () => Promise<string>): Promise<string> =>
  readFile(await oncePerRun(key, async (file) => writeFile(file, await make())), "utf8");
