// No name becomes public by accident: docs/contributing/release.md#what-a-release-promises
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";

const root = path.resolve(import.meta.dirname, "../..");
const read = (file: string) => readFileSync(path.join(root, file), "utf8");

describe("the import paths of our packages", () => {
  it("list their names, so that a new export of a folder reaches no package", () => {
    const { workspaces }: { workspaces: string[] } = JSON.parse(read("package.json"));
    // Only our own packages import the paths `internal`.
    const files = workspaces.flatMap((folder) =>
      Object.values<{ source?: string }>(JSON.parse(read(`${folder}/package.json`)).exports ?? {}).flatMap(
        ({ source }) =>
          source === undefined || /\/(generated\/|internal)/.test(source) ? [] : path.join(folder, source),
      ),
    );
    assert.ok(files.includes("operator/src/api/cli.ts"));
    const open = files.filter((file) =>
      read(file)
        .matchAll(/^export (?:type )?\*.* from "(.*)"/gm)
        .map(([, from = ""]) => path.join(path.dirname(file), from))
        .some((from) => !from.includes("/generated/") && !files.includes(from)),
    );
    assert.deepEqual(open, [], `Replace "export *" by a list of names in ${open.join(", ")}`);
  });
});
