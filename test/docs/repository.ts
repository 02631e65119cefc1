import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { needProgram } from "../support/needs.ts";

const root = path.resolve(import.meta.dirname, "../..");

export function git(...args: readonly string[]): string[] {
  const { status, stdout, stderr } = spawnSync(needProgram("git"), args, { cwd: root, encoding: "utf8" });
  assert.equal(status, 0, stderr);
  return stdout.trimEnd().split("\n");
}

/** Paths start at the root of the repository. */
export const exists = (file: string): boolean => existsSync(path.join(root, file));

export const read = (file: string): string => readFileSync(path.join(root, file), "utf8");

/** The files that match git's pathspecs, also those that are not committed yet. */
export const filesOf = (...pathspecs: readonly string[]): string[] =>
  git("ls-files", "--cached", "--others", "--exclude-standard", "--", ...pathspecs).filter(exists);
