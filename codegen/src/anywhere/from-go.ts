// The input of `gatewright-codegen from-go`: fetches a Go module, and derives CRDs from its kubebuilder types.
import { createHash } from "node:crypto";
import { mkdir, stat } from "node:fs/promises";
import { homedir } from "node:os";
import path from "node:path";
import { type ApiModel, isModel } from "../api/model.ts";
import { buildGoCommand, runWithGo } from "../go/go.ts";
import { withLock } from "../run/lock.ts";
import { CodegenError } from "../step.ts";
import { CannotRunError, orCannotRun } from "./cannot-run.ts";
import type { GoSource } from "./arguments.ts";
import { moduleRoot } from "./module-root.ts";
import { type Crd, isFields, readCrd, sortCrds } from "./crd.ts";

export type GoModule = {
  /** `MODULE@VERSION` or the folder, as the user wrote it. */
  readonly name: string;
  readonly folder: string;
  /** The immutable version; undefined for a folder. */
  readonly version: string | undefined;
};

/** Finds the module, and downloads it if it is named by version. */
export async function findGoModule({ from }: GoSource, report: (line: string) => void): Promise<GoModule> {
  const found = await stat(from).catch(() => undefined);
  if (found?.isDirectory() === true && (await moduleRoot(path.resolve(from))) === undefined)
    throw new CannotRunError(`${from}: not a Go module: there is no go.mod in this folder or its parents`);
  if (found?.isDirectory() === true) return { name: from, folder: path.resolve(from), version: undefined };
  if (!/^[^@\s]+@[^@\s]+$/.test(from) || found !== undefined)
    throw new CannotRunError(`${from} is neither a folder nor MODULE@VERSION`);
  report(`looking for ${from}`);
  const result = await runGo(["mod", "download", "-json", from], { cwd: homedir() });
  const downloaded: unknown = result.stdout === "" ? undefined : JSON.parse(result.stdout);
  const { Dir: folder, Version: version, Error: error } = isFields(downloaded) ? downloaded : {};
  if (result.exitCode !== 0 || typeof folder !== "string" || typeof version !== "string") {
    const reason = typeof error === "string" ? error : result.stderr;
    throw new CannotRunError(`the Go module ${from} cannot be fetched: ${reason.trim()}`);
  }
  return { name: from, folder, version };
}

export type GoTypes = {
  readonly definitions: readonly Crd[];
  readonly model: ApiModel;
  readonly warnings: readonly string[];
};

/** Reads Go packages as controller-gen does. Throws a `CodegenError` with all problems by file and line. */
export async function readGoTypes(
  module: GoModule,
  source: GoSource,
  report: (line: string) => void,
): Promise<GoTypes> {
  const packages = await listGoPackages(module, source);
  const binary = await buildApitypesBinary(report);
  report(`reading ${packages.length} Go package${packages.length === 1 ? "" : "s"}`);
  const lenientMarkers = (source.markers ?? (module.version === undefined ? "error" : "warn")) === "warn";
  const modules = packages.map((name) => ({ package: name }));
  const input = JSON.stringify({ open: true, lenientMarkers, scalars: "meta/v1", modules });
  const result = await runWithGo(binary, [], { cwd: module.folder, input });
  const readable = (text: string) => withPathPrefix(text, module);
  if (result.exitCode !== 0) throw new CodegenError(readable(result.stderr));
  const model: unknown = JSON.parse(result.stdout);
  if (!isModel(model)) throw new Error("codegen/src/api/model.ts does not match the output of apitypes");
  const definitions = model.crds.map(({ definition }) => {
    const read = isFields(definition) ? readCrd(withControllerGenVersion(definition)) : "it is not an object";
    if (typeof read === "string") throw new CodegenError(`a CRD generated from the Go types is invalid: ${read}`);
    return read;
  });
  if (definitions.length === 0)
    throw new CodegenError(
      `${module.name}: no kinds found: they are structs with metav1.TypeMeta and metav1.ObjectMeta in a package with +groupName`,
    );
  return { definitions: sortCrds(definitions), model, warnings: (model.warnings ?? []).map(readable) };
}

/**
 * The prefix for file paths in messages: `MODULE@VERSION/`, or the folder as the user wrote it, so that terminals and
 * editors can open the files.
 */
const pathPrefixOf = ({ name, version }: GoModule): string =>
  version === undefined ? path.join(name, "/").replace(/^\.\//, "") : `${name}/`;

/** Makes the file paths in Go's messages, absolute or relative to the module, start with `pathPrefixOf`. */
function withPathPrefix(text: string, module: GoModule): string {
  const inside = `${module.folder}/`;
  return text
    .split("\n")
    .map((line) =>
      (/^[^/\s:]+[^\s:]*\.go:\d/.test(line) ? `${inside}${line}` : line).replaceAll(inside, pathPrefixOf(module)),
    )
    .join("\n");
}

/** Adds the annotation that controller-gen writes. */
function withControllerGenVersion(definition: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  const metadata = isFields(definition["metadata"]) ? definition["metadata"] : {};
  const annotations = isFields(metadata["annotations"]) ? metadata["annotations"] : {};
  const marked = { "controller-gen.kubebuilder.io/version": "v0.23.0", ...annotations };
  return { ...definition, metadata: { ...metadata, annotations: marked } };
}

async function listGoPackages(module: GoModule, { packages }: GoSource): Promise<readonly string[]> {
  const result = await runGo(["list", "-f", "{{.ImportPath}}", ...packages], { cwd: module.folder });
  if (result.exitCode !== 0)
    throw new CannotRunError(`${module.name}: its packages cannot be listed:\n${result.stderr.trim()}`);
  const found = result.stdout.split("\n").filter((line) => line !== "");
  if (found.length === 0) throw new CannotRunError(`${module.name}: no package matches ${packages.join(" or ")}`);
  return found.toSorted();
}

const runGo = (args: readonly string[], options: { readonly cwd: string }) =>
  orCannotRun(runWithGo("go", args, options));

const goFolder = path.join(import.meta.dirname, "../../go");

/**
 * Compiles the program that reads Go types, and returns its path. Each call runs `go build`, which takes a minute if
 * Go's cache is empty, and is quick otherwise.
 */
async function buildApitypesBinary(report: (line: string) => void): Promise<string> {
  const cache = path.join(process.env["XDG_CACHE_HOME"] ?? path.join(homedir(), ".cache"), "gatewright-codegen");
  // Each installation has its own binary, since another version may be in use at the same time.
  const installation = createHash("sha256").update(goFolder).digest("hex").slice(0, 12);
  const binary = path.join(cache, `apitypes-${installation}`);
  await mkdir(cache, { recursive: true });
  await withLock(
    `${binary}.lock`,
    (pid) => report(`waiting for process ${pid}, which compiles ${binary}`),
    () => orCannotRun(buildGoCommand(goFolder, "apitypes", binary, report)),
  );
  return binary;
}
