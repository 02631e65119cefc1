import assert from "node:assert/strict";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "../../test/support/temporary-folder.ts";
import { buildReleaseFiles, writeRelease } from "./release.ts";

const chartWith = (template: string) =>
  new Map([
    ["gatewright-chart/Chart.yaml", ""],
    [`gatewright-chart/templates/${template}`, ""],
  ]);

describe("buildReleaseFiles()", () => {
  it("leaves the GatewayClass to the operator, except in Helm's chart", () => {
    const files = buildReleaseFiles({ version: "1.0.0", image: "operator" });
    const having = (pattern: RegExp) => [...files].flatMap(([name, text]) => (pattern.test(text) ? name : []));
    assert.deepEqual(having(/^kind: GatewayClass$/m), [
      "gatewright-chart/templates/operator.yaml",
      "gatewright-chart/templates/class-settings.yaml",
    ]);
    assert.deepEqual(having(/--gateway-class=gatewright/), ["install.yaml"]);
    assert.match(
      files.get("base.yaml") ?? "",
      /kind: Namespace\nmetadata:\n {2}annotations:\n.*Delete=false\n.*prune: disabled/,
    );
    assert.deepEqual(having(/health\.config\.aether\.io_HTTPFilter|healthCheckExprs/), [
      "health/argocd.yaml",
      "health/flux.yaml",
    ]);
  }).timeout(60_000);
});

describe("writeRelease()", () => {
  let folder: string;
  beforeEach(() => (folder = temporaryFolder("release")));
  const files = () => readdirSync(join(folder, "gatewright-chart"), { recursive: true, encoding: "utf8" }).toSorted();

  it("replaces the templates that the folder has, and keeps the user's values", () => {
    writeRelease(folder, chartWith("old.yaml"));
    writeFileSync(join(folder, "gatewright-chart/values-prod.yaml"), "");
    writeRelease(folder, chartWith("new.yaml"));
    assert.deepEqual(files(), ["Chart.yaml", "templates", "templates/new.yaml", "values-prod.yaml"]);
  });

  it("leaves another folder of the chart's name alone", () => {
    mkdirSync(join(folder, "gatewright-chart/crds"), { recursive: true });
    assert.throws(() => writeRelease(folder, chartWith("new.yaml")), /gatewright-chart exists and is not a Helm chart/);
    assert.deepEqual(files(), ["crds"]);
  });
});
