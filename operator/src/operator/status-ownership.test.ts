import assert from "node:assert/strict";
import { createStatusOwnership } from "./status-ownership.ts";

describe("createStatusOwnership()", () => {
  const reports = (isFirst: boolean) => {
    const isReporter = createStatusOwnership("ours", {
      isHome: (namespace) => namespace === "theirs",
      isFirst: () => isFirst,
    });
    return [
      isReporter("Gateway", "theirs/web"),
      isReporter("GatewayClass", "gatewright"),
      isReporter("MeshConfig", "ours/default"),
      isReporter("MeshConfig", "theirs/default"),
      isReporter("MeshConfig", "shop/default"),
      isReporter("HTTPFilter", "theirs/tenant"),
    ];
  };

  it("assigns each shared status to one operator", () => {
    assert.deepEqual(reports(true), [true, true, true, false, true, true]);
    assert.deepEqual(reports(false), [true, true, true, false, false, false]);
  });
});
