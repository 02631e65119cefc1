// The releases that users have, built from their sources. The first time takes some minutes.
import { mkdir } from "node:fs/promises";
import path from "node:path";
import { mustRun } from "../../lab/index.ts";
import { sharedCacheFolder } from "../../support/cache-folders.ts";
import { fromSources } from "../../support/commands.ts";
import { makeOnce } from "../../support/make-once.ts";

/** Oldest first. */
export const releases = [
  {
    title: "an entry for each filter",
    commit: "e5c5bc8004f117a72d34093ebd75a67e127b1a16",
    hasWebhook: false,
    hasLogins: false,
    hasMarkedTables: false,
  },
  {
    title: "42 slots",
    commit: "eefb9af0738bc6acd6dfe1f2d0615498db674aab",
    hasWebhook: true,
    hasLogins: false,
    hasMarkedTables: false,
  },
  {
    title: "logins and modules",
    commit: "a24eb1e54b79b76e02fc5cca2039ad654017d9c7",
    hasWebhook: true,
    hasLogins: true,
    hasMarkedTables: true,
  },
  {
    title: "mTLS in the mesh",
    commit: "5a5d26bd8f47bb2004ea0b1349848e8dd47b960c",
    hasWebhook: true,
    hasLogins: true,
    hasMarkedTables: true,
  },
  {
    title: "exceptions and saved settings",
    commit: "b5248e79925502f6abb4d4eab66d0a39df13d201",
    hasWebhook: true,
    hasLogins: true,
    hasMarkedTables: true,
  },
  {
    title: "required and saved guards",
    commit: "81db5ab75a13b21b8e3c1542b590ecd6a21b8554",
    hasWebhook: true,
    hasLogins: true,
    hasMarkedTables: true,
  },
  {
    title: "budgets and one memory",
    commit: "2114fae89ff87db6e61e3fa029f8e6c232d7763d",
    hasWebhook: true,
    hasLogins: true,
    hasMarkedTables: true,
  },
  {
    title: "named defaults",
    commit: "31439cea99e80c8cd44b11ad404acb20b2d2ac6f",
    hasWebhook: true,
    hasLogins: true,
    hasMarkedTables: true,
  },
  {
    title: "middleware and owners of hosts",
    commit: "1ee5108a06c4487119d2531febb3a0ce9921e87c",
    hasWebhook: true,
    hasLogins: true,
    hasMarkedTables: true,
  },
] as const;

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
