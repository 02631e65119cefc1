import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import type { GoProgram } from "./programs.ts";

/** A program's cache key, from its pinned versions and sources. */
export async function programKey(program: GoProgram): Promise<string> {
  const hash = createHash("sha256");
  const recipe = [program.package, program.test === true, program.flags, program.environment, process.arch];
  hash.update(JSON.stringify(recipe));
  // A module without dependencies has no go.sum.
  const pins = ["go.mod", "go.sum"].filter((file) => existsSync(path.join(program.module, file)));
  const files = [...pins, ...(program.own === true ? await sourceFiles(program) : [])];
  for (const file of files) {
    hash.update(`\0${file}\0`);
    hash.update(await readFile(path.join(program.module, file)));
  }
  return hash.digest("hex").slice(0, 16);
}

/** Go files, and the manifests that they embed. */
async function sourceFiles({ module, test }: GoProgram): Promise<string[]> {
  const all = await readdir(module, { recursive: true });
  return all.filter((file) => /\.(go|yaml)$/.test(file) && (test === true || !file.endsWith("_test.go"))).toSorted();
}
