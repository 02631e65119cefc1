// Apps that were written against a release synthesize what that release did: docs/contributing/release.md.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { mock } from "node:test";
import type { App } from "cdk8s";

/** The order may differ: releases up to 0.4.0 wrote a guard after its targets. */
const objectsIn = (yaml: string) => yaml.split(/^---\n/m).toSorted();

describe("today's constructs", () => {
  // The apps refer to objects that they do not define.
  beforeEach(() => void mock.method(process.stderr, "write", () => true));
  afterEach(() => mock.restoreAll());

  const namesIn = (folder: string) =>
    readdirSync(path.join(import.meta.dirname, folder)).map((file) => file.replace(/\..*/, ""));

  // Each release needs an app, and may have more.
  for (const release of new Set([...namesIn("records"), ...namesIn("apps")])) {
    it(`synthesize the objects of ${release}`, async () => {
      const file = path.join(import.meta.dirname, "apps", release);
      const { app }: { app: App } = await import(`${file}.ts`);
      assert.deepEqual(objectsIn(app.synthYaml()), objectsIn(readFileSync(`${file}.yaml`, "utf8")));
    });
  }
});
