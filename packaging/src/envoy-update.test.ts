import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { replaceEnvoyVersion, replaceWheelPin } from "./envoy-update.ts";

describe("taking a patch of Envoy", () => {
  const text =
    "envoyproxy/envoy:v1.9.2, envoyproxy/envoy:distroless-v1.9.2, envoyproxy/envoy:v1.9.21, tried with 1.9.2";
  const updated = (file: string) => replaceEnvoyVersion(file, text, "1.9.2", "1.9.3");

  it("renames both images, and leaves what was tried with the old version", () => {
    assert.equal(
      updated("charts/src/mesh-nodes.ts"),
      "envoyproxy/envoy:v1.9.3, envoyproxy/envoy:distroless-v1.9.3, envoyproxy/envoy:v1.9.21, tried with 1.9.2",
    );
  });

  it("updates the version to install, and no record of a measurement", () => {
    assert.match(updated("CONTRIBUTING.md"), /v1\.9\.21, tried with 1\.9\.3$/);
    assert.equal(updated("docs/performance/results.json"), text);
  });

  it("pins the wheel of one platform, and refuses an unknown platform", () => {
    const source = readFileSync(new URL("../../operator/src/serve/envoy/envoy-pin.ts", import.meta.url), "utf8");
    const [, platform = ""] = /platform: "(\w+)"/.exec(source) ?? [];
    const lines = replaceWheelPin(source, { platform, sha256: "0abc", megabytes: 999 }).split("\n");
    const changed = lines.filter((line) => !source.includes(line)).map((line) => line.trim());
    assert.deepEqual(changed, ['sha256: "0abc",', "megabytes: 999,"]);
    assert.throws(() => replaceWheelPin(source, { platform: "vax", sha256: "", megabytes: 1 }), /no entry for vax/);
  });
});
