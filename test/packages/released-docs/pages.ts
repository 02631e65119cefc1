// The user docs of the last release, as a user has them after the changelog's steps.
import assert from "node:assert/strict";
import { globSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { lastRelease } from "../../cluster/support/released-version.ts";
import { root } from "../../examples/reader.ts";
import { mustRun } from "../../lab/run-command.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";

/**
 * Each break of these docs: the words of CHANGELOG.md, and the edits that they ask for. Nothing else may change a
 * program. A new release starts with an empty list.
 */
const steps: readonly { readonly words: string; readonly edits: readonly (readonly [from: string, to: string])[] }[] = [
  {
    words: "Remove `--defaults` from your commands, and `defaults` from",
    edits: [
      [" --defaults 0.8", ""],
      [', "--defaults", "0.8"', ""],
      [', defaults: "0.8"', ""],
    ],
  },
];

const userPages = ["README.md", "*/README.md", "docs/tutorial.md", "docs/{guides,reference,concepts}/**/*.md"];

/** `folder` has the pages and the examples, and today's packages in `node_modules`. */
export async function unpackReleasedDocs(): Promise<{ readonly folder: string; readonly pages: readonly string[] }> {
  const folder = temporaryFolder("released-docs");
  const archive = path.join(temporaryFolder("archive"), "docs.tar");
  await mustRun([
    "git",
    "-C",
    root,
    "archive",
    `--output=${archive}`,
    lastRelease,
    "*.md",
    "examples",
    "constructs/examples",
  ]);
  await mustRun(["tar", "-xf", archive, "-C", folder]);

  const pages = globSync([...userPages, "examples/*/README.md"], { cwd: folder }).toSorted();
  const files = [...pages, ...globSync("**/*.ts", { cwd: folder })].map((file) => path.join(folder, file));
  const changelog = readFileSync(path.join(root, "CHANGELOG.md"), "utf8").replaceAll(/\s+/g, " ");
  for (const { words, edits } of steps) {
    assert.ok(changelog.includes(words), `CHANGELOG.md lacks the step: ${words}`);
    for (const [from, to] of edits) {
      const affected = files.filter((file) => readFileSync(file, "utf8").includes(from));
      assert.notDeepEqual(affected, [], `no page of the release has ${from}: remove this edit`);
      for (const file of affected) writeFileSync(file, readFileSync(file, "utf8").replaceAll(from, to));
    }
  }

  symlinkSync(path.join(root, "node_modules"), path.join(folder, "node_modules"));
  writeFileSync(path.join(folder, "package.json"), '{"type": "module"}');
  return { folder, pages };
}
