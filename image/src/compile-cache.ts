// V8's code cache for the operator's bundled JavaScript, so that a new pod need not parse it. The image's start script,
// `image/gatewright`, hands the cache to Node.
import { execFile } from "node:child_process";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { type Entry, file } from "./entry.ts";
import { appFolder, environment } from "./places.ts";
import { projectRoot } from "./project.ts";

const bundle = "operator/dist/bundled";

/**
 * The files of Node's compile cache, which are valid only for this machine's Node and architecture. `root` is where the
 * image's files will be.
 */
export async function compileCacheEntries(root = "/"): Promise<readonly Entry[]> {
  const cache = await mkdtemp(path.join(tmpdir(), "gatewright-compiled-"));
  try {
    const script = path.join(import.meta.dirname, "compile-bundle.ts");
    const url = `file://${path.join(root, appFolder, bundle)}`;
    // `--predictable` makes the cache reproducible. V8 rejects a cache that was made with other flags than it runs
    // with, but ignores this flag in that comparison.
    await promisify(execFile)(process.execPath, ["--predictable", script, path.join(projectRoot, bundle), url, cache], {
      env: { NODE_OPTIONS: environment["NODE_OPTIONS"] },
    });
    const entries: Entry[] = [];
    for (const entry of await readdir(cache, { recursive: true, withFileTypes: true }))
      if (entry.isFile())
        entries.push(
          file(`${appFolder}/compiled/${entry.name}`, await readFile(path.join(entry.parentPath, entry.name))),
        );
    return entries;
  } finally {
    await rm(cache, { recursive: true, force: true });
  }
}
