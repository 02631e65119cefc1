// Everything that names the product's version names the same one: docs/contributing/release.md.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import path from "node:path";
import { parse } from "yaml";
import { lastRelease } from "../cluster/support/released-version.ts";

const root = path.resolve(import.meta.dirname, "../..");
const read = (...parts: readonly string[]) => readFileSync(path.join(root, ...parts), "utf8");

describe("the version", () => {
  const { version, workspaces }: { version: string; workspaces: string[] } = JSON.parse(read("package.json"));

  it("is that of each package, also in the lock file", () => {
    const { packages: locked } = JSON.parse(read("package-lock.json"));
    for (const folder of ["", ...workspaces]) {
      assert.equal(JSON.parse(read(folder, "package.json")).version, version, `${folder}: run npm run projen`);
      assert.equal(locked[folder].version, version, `${folder}: run npm install`);
    }
  });

  it("is the heading of the changelog's top section", () =>
    assert.equal(/^## (.*)/m.exec(read("CHANGELOG.md"))?.[1], version));

  it("is not that of a release", () => {
    const released = execFileSync("git", ["show", `${lastRelease}:package.json`], { cwd: root });
    assert.notEqual(
      JSON.parse(released.toString()).version,
      version,
      `${version} is released. Set the next version in .projenrc.ts, and give it a section in CHANGELOG.md`,
    );
  });

  it("is in the name and in the content of each conformance report", () => {
    const reports = globSync("docs/conformance/*.yaml", { cwd: root });
    assert.ok(reports.length > 0);
    const others = reports.filter(
      (file) => !file.includes(`-v${version}-`) || parse(read(file)).implementation.version !== `v${version}`,
    );
    assert.deepEqual(
      others,
      [],
      `Replace these by the reports of new runs of npm run conformance: ${others.join(" ")}`,
    );
  });
});
