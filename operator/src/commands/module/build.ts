import { hash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { loadAuthoring, ModuleFault } from "../../modules/index.ts";
import { InputError } from "./input-error.ts";

/** A file with a dynamic module or a wasm plugin. */
export type ModuleBuild = {
  /** The field of a TrafficExtension that names such a module. */
  readonly form: "dynamicModule" | "wasm";
  readonly bytes: Buffer;
  readonly sha256: string;
  readonly architecture: string;
  /** The version of Envoy whose ABI the module was built for. */
  readonly envoyVersion?: string | undefined;
  /** What the module needs and Envoy's default image lacks, in words. */
  readonly missing: readonly string[];
  readonly warnings: readonly string[];
};

// The default image is Debian 12 with nothing but glibc: https://github.com/envoyproxy/envoy/blob/main/distribution/docker/Dockerfile-envoy
const glibcLibraries = /^(?:ld-linux.*|lib(?:anl|c|dl|m|mvec|pthread|resolv|rt|util))\.so\.\d$/;
const imageGlibcMinor = 36;

const staticLinkHints: Readonly<Record<string, string>> = {
  "libgcc_s.so.1": " (Rust: -l static:-bundle=gcc_eh; C++: -static-libgcc)",
  "libstdc++.so.6": " (-static-libstdc++)",
};

/** Reads a module's file without loading its code. */
export async function readModuleBuild(file: string): Promise<ModuleBuild> {
  const { assertWasm, readNativeModule, annotationVersionForAbi } = await loadAuthoring();
  const bytes = await readFile(file);
  const content = { bytes, sha256: hash("sha256", bytes) };
  try {
    if (file.endsWith(".wasm")) {
      await assertWasm(file);
      // Wasm runs on any CPU architecture. Its image is labelled amd64, because that is the platform for which Istio
      // pulls plugins.
      return { ...content, form: "wasm", architecture: "amd64", missing: [], warnings: [] };
    }
    const { architecture, abiVersion = "", libraries, glibcMinor } = await readNativeModule(file);
    const missing = libraries
      .filter((library) => !glibcLibraries.test(library))
      .map(
        (library) =>
          `${file} needs ${library}, which Envoy's default image lacks: link it statically${staticLinkHints[library] ?? ""}, or set spec.proxy.image of the MeshConfig`,
      );
    const warnings =
      glibcMinor > imageGlibcMinor
        ? [`${file} needs glibc 2.${glibcMinor}, which may be newer than that of Envoy's image: build on Debian 12`]
        : [];
    return {
      ...content,
      form: "dynamicModule",
      architecture,
      envoyVersion: annotationVersionForAbi(abiVersion),
      missing,
      warnings,
    };
  } catch (error) {
    throw error instanceof ModuleFault ? new InputError(`${file}: ${error.message}`) : error;
  }
}
