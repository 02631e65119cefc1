// The releases from which upgrades are tested, built from their sources. The first time takes some minutes.
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { mustRun } from "../../lab/index.ts";
import { sharedCacheFolder } from "../../support/cache-folders.ts";
import { fromSources } from "../../support/commands.ts";
import { makeOnce } from "../../support/make-once.ts";

export const firstRelease = "e5c5bc8004f117a72d34093ebd75a67e127b1a16";
/** The only one to which a rollback goes. For those in between, test/stored has what they store. */
export const lastRelease = "1ee5108a06c4487119d2531febb3a0ce9921e87c";

const projectRoot = path.resolve(import.meta.dirname, "../../..");

export type ReleasedVersion = {
  /** Its checkout. */
  readonly folder: string;
  readonly image: { readonly root: string; readonly config: string };
  /** Returns the output of its `npm run charts`. */
  readonly charts: (...args: readonly string[]) => Promise<string>;
};

/** Returns a folder with the commit's sources, its dependencies and its generated code. */
export async function releasedSources(commit: string): Promise<string> {
  const folder = path.join(sharedCacheFolder("releases"), commit);
  await makeOnce(folder, async (unfinished) => {
    await mkdir(unfinished, { recursive: true });
    const archive = path.join(unfinished, "sources.tar");
    await mustRun(["git", "-C", projectRoot, "archive", `--output=${archive}`, commit]);
    await mustRun(["tar", "--extract", `--file=${archive}`, `--directory=${unfinished}`]);
    for (const args of [["ci"], ["run", "generate"]]) await mustRun(["npm", `--prefix=${unfinished}`, ...args]);
  });
  return folder;
}

export async function buildReleasedVersion(commit: string): Promise<ReleasedVersion> {
  const folder = await releasedSources(commit);
  const files = path.join(folder, "image-files");
  await makeOnce(files, (unfinished) =>
    mustRun(["npm", `--prefix=${folder}`, "run", "image", "--", "--unpack", unfinished]),
  );
  return {
    folder,
    image: { root: path.join(files, "root"), config: path.join(files, "config.json") },
    charts: (...args) => mustRun([process.execPath, ...fromSources("charts", folder), ...args]),
  };
}
