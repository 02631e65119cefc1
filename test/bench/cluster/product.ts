// Builds the published packages from one commit in a separate folder, so that edits in the checkout cannot affect a long run.
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, readdir, rename, rm, stat, symlink } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { mustRun } from "../../lab/run-command.ts";

export type Product = {
  readonly folder: string;
  /** The commit. */
  readonly version: string;
};

const root = path.resolve(import.meta.dirname, "../../..");
/** In the order in which they are built: each needs those before it. */
const packages = ["crd-types", "check", "constructs", "charts", "operator"] as const;

/** Builds the given commit. */
export async function buildProduct(report: (line: string) => void, commit = "HEAD"): Promise<Product> {
  const git = async (...args: readonly string[]) =>
    (await promisify(execFile)("git", ["-C", root, ...args])).stdout.trim();
  const version = await git("rev-parse", "--short=10", commit);
  // Inside the checkout, so that dependencies resolve, but hidden from the compiler and the tests.
  const folder = path.join(root, ".cache/bench", version);
  if (existsSync(folder)) return { folder, version };
  await removeOld(path.dirname(folder));
  report(`building what would be published of commit ${version}`);
  const unfinished = `${folder}.${process.pid}`;
  const archive = `${unfinished}.tar`;
  const modules = path.join(unfinished, "node_modules/@gatewright");
  await mkdir(modules, { recursive: true });
  try {
    await git("archive", "--output", archive, version);
    await mustRun(["tar", "--extract", `--file=${archive}`, `--directory=${unfinished}`]);
    for (const name of packages) await symlink(`../../${name}`, path.join(modules, name));
    await mustRun([process.execPath, path.join(unfinished, "codegen/src/main.ts")]);
    for (const name of packages)
      await mustRun(["npm", "run", "--silent", "build", "--prefix", path.join(unfinished, name)]);
    // A concurrent run may have finished the same build first.
    await rename(unfinished, folder).catch(async (error: unknown) => {
      if (!existsSync(folder)) throw error;
    });
  } finally {
    await rm(archive, { force: true });
    await rm(unfinished, { recursive: true, force: true });
  }
  return { folder, version };
}

/** Removes builds that are older than a day. */
async function removeOld(folder: string): Promise<void> {
  for (const name of await readdir(folder).catch(() => [])) {
    const one = path.join(folder, name);
    if (Date.now() - (await stat(one)).mtimeMs > 86_400_000) await rm(one, { recursive: true, force: true });
  }
}
