import { createHash, randomUUID } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { hashFiles } from "../run/hash.ts";
import type { CodegenArguments } from "./arguments.ts";
import { compareText } from "./crd.ts";
import type { GoModule } from "./from-go.ts";
import type { InputFile } from "./input-files.ts";
import { moduleRoot } from "./module-root.ts";

const packageFolder = path.join(import.meta.dirname, "../..");

/** A hash of everything that the output depends on: this program, its options and its input. */
export async function hashInputs(
  args: CodegenArguments,
  module: GoModule | undefined,
  files: readonly InputFile[] = [],
): Promise<string> {
  const { source, constructs, extension } = args;
  const hash = createHash("sha256").update(JSON.stringify({ source, constructs, extension }));
  const folders = (await readdir(packageFolder)).filter((name) => ["src", "dist", "go"].includes(name));
  hash.update(await hashFiles(packageFolder, ["package.json", ...folders], (file) => /\.test\.ts$|\.map$/.test(file)));
  if (module?.version !== undefined) hash.update(`${module.name} ${module.version}`);
  if (module !== undefined && module.version === undefined) hash.update(await hashSources(module.folder));
  for (const { name, bytes } of files) hash.update(`${name}\0`).update(bytes);
  return hash.digest("hex");
}

/**
 * A hash of all Go sources in the module. If its go.mod replaces a dependency by a local folder, the result is random:
 * we do not track changes in that folder, so the output must always count as outdated.
 */
async function hashSources(folder: string): Promise<string> {
  const root = await moduleRoot(folder);
  const modFile = root === undefined ? "" : await readFile(path.join(root, "go.mod"), "utf8");
  if (root === undefined || /=>\s*"?\.{0,2}\//.test(modFile)) return randomUUID();
  const hash = createHash("sha256");
  for (const file of await sourcesBelow(root))
    hash.update(`${path.relative(root, file)}\0`).update(await readFile(file));
  return hash.digest("hex");
}

/** Lists Go sources, and skips the folders that Go ignores. */
async function sourcesBelow(folder: string): Promise<readonly string[]> {
  const found: string[] = [];
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const entryPath = path.join(folder, entry.name);
    if (entry.isDirectory() && !/^[._]|^node_modules$/.test(entry.name)) found.push(...(await sourcesBelow(entryPath)));
    if (entry.isFile() && /\.go$|^go\.(mod|sum)$/.test(entry.name) && !entry.name.endsWith("_test.go"))
      found.push(entryPath);
  }
  return found.toSorted(compareText);
}
