import assert from "node:assert/strict";
import type { Proxy } from "../core/ir/index.ts";
import type { EnvoyRuntime } from "../serve/delivery/index.ts";
import { createHeldRuntimes } from "./held-runtimes.ts";

describe("createHeldRuntimes()", () => {
  it("keeps the image and environment of a Gateway until its modules have passed, unless it has its own", () => {
    let waiting = [{ proxy: "a/gw", isHeld: ({ image }: EnvoyRuntime) => image === "new" }];
    const { apply, takeReleased } = createHeldRuntimes({
      trials: { heldBack: () => waiting },
      podSpecOf: () => ({ containers: [{ name: "envoy", image: "old", env: [{ name: "A", value: "b" }] }] }),
    });
    const deployed = (gateway: string, image: string) =>
      apply(gateway, { deployment: { image, replicas: 2 } } as Proxy).deployment;
    assert.deepEqual(deployed("a/gw", "new"), { image: "old", env: { A: "b" }, replicas: 2 });
    assert.deepEqual([deployed("a/gw", "own").image, deployed("b/gw", "new").image], ["own", "new"]);
    assert.deepEqual(takeReleased(), []);
    waiting = [];
    assert.deepEqual([takeReleased(), takeReleased(), deployed("a/gw", "new").image], [["a/gw"], [], "new"]);
  });
});
