// Collects the inputs of the image and assembles it.
import path from "node:path";
import { userCacheFolder } from "../../operator/src/core/lib/index.ts";
import { assembleImage, type BuiltImage, type Platform } from "./assemble.ts";
import { compileCacheEntries } from "./compile-cache.ts";
import type { Mirrors } from "./debian/mirror.ts";
import { readPins } from "./debian/pins.ts";
import { dependencyEntries } from "./dependencies.ts";
import { nodeEntries } from "./node-layer.ts";
import { buildOwnPackages, operatorLayerEntries, readBundleContents } from "./own-packages.ts";
import { type Architecture, ownArchitecture } from "./platform.ts";
import { readLock, readManifest, readSourceRevision } from "./project.ts";
import { findSystem, type SystemOptions } from "./system.ts";

export type BuildOptions = Pick<SystemOptions, "base" | "insecureHost" | "needsMesh"> & {
  /** The folder to which the image is written, as an OCI image layout. An earlier layout is replaced. */
  readonly output: string;
  readonly architectures: readonly Architecture[];
  readonly mirrors?: Mirrors;
  /** Uses only the cache. */
  readonly offline?: boolean;
  readonly env?: NodeJS.ProcessEnv;
  readonly cache?: string;
  readonly report: (line: string) => void;
};

const defaultCache = (env: NodeJS.ProcessEnv): string => path.join(userCacheFolder(env), "image");

export async function buildImage(options: BuildOptions): Promise<BuiltImage> {
  const { output, architectures, mirrors = {}, offline = false, env = process.env, report } = options;
  const cache = options.cache ?? defaultCache(env);
  const downloads = path.join(cache, "downloads");
  const [manifest, lock, pins, source] = [
    await readManifest(),
    await readLock(),
    await readPins(),
    readSourceRevision(env),
  ];
  // The system layers are prepared first, so that the user learns of a wrong mirror or base before the slow steps.
  const systems = [];
  for (const architecture of architectures) {
    const system = await findSystem({ ...options, architecture, downloads, offline, pins, mirrors, env });
    systems.push({ architecture, system });
  }
  report("building crd-types, constructs and operator");
  await buildOwnPackages();
  const bundle = await readBundleContents();
  const dependencies = await dependencyEntries(bundle.imports, lock);
  const own = await operatorLayerEntries(bundle);
  const platforms: Platform[] = [];
  for (const { architecture, system } of systems) {
    const node = await nodeEntries({ architecture, downloads, offline, report, lock });
    const canCompile = process.platform === "linux" && architecture === ownArchitecture;
    const gatewright = canCompile ? [...own, ...(await compileCacheEntries())] : own;
    platforms.push({ architecture, system, contents: { node, dependencies, gatewright } });
  }
  return await assembleImage({ output, cache, platforms, manifest, lock, bundled: bundle.packages, source, report });
}
