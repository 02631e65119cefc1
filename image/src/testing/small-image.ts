import path from "node:path";
import { assembleImage } from "../assemble.ts";
import { readLock, readManifest } from "../project.ts";
import type { System } from "../system.ts";

/** Assembles an image for amd64 that has only a system, in a folder below `work`. */
export async function assembleOn(system: System, work: string) {
  const output = path.join(work, "layout");
  const image = await assembleImage({
    output,
    cache: work,
    platforms: [{ architecture: "amd64", system, contents: { node: [], dependencies: [], gatewright: [] } }],
    manifest: await readManifest(),
    lock: await readLock(),
    bundled: [],
    source: { created: new Date(0), revision: undefined },
    report: () => undefined,
  });
  return { output, image };
}
