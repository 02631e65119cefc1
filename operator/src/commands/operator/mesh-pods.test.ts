import assert from "node:assert/strict";
import type { ObjectEvent } from "../../cluster/kubernetes/index.ts";
import type { MeshNodes } from "../../gatewayapi/index.ts";
import { createNodeCount } from "./mesh-pods.ts";

const pod = (name: string, nodeName: string, isReady: boolean): ObjectEvent => ({
  kind: "present",
  key: `mesh/${name}`,
  object: {
    metadata: { name, resourceVersion: "1" },
    spec: { nodeName },
    status: { conditions: [{ type: "Ready", status: isReady ? "True" : "False" }] },
  },
});

describe("createNodeCount()", () => {
  it("counts nodes rather than pods, reports none at once, and other changes together", () => {
    const counts: MeshNodes[] = [];
    let endPause: (() => void) | undefined;
    const clock = {
      after: (_: number, action: () => void) => {
        endPause = action;
        return () => undefined;
      },
    };
    const take = createNodeCount("mesh", clock, (nodes) => counts.push(nodes));
    take([]);
    take([pod("old", "one", false), pod("new", "one", true), pod("b", "two", false)]);
    take([pod("b", "two", true)]);
    take([pod("c", "three", false)]);
    take([pod("c", "three", true)]);
    endPause?.();
    take(["new", "b", "c"].map((name) => ({ kind: "gone", key: `mesh/${name}` })));
    assert.deepEqual(
      counts.map((nodes) => (nodes.kind === "none" ? nodes.message : `${nodes.ready} of ${nodes.total}`)),
      [
        "DaemonSet mesh/gatewright-node has no pods",
        "1 of 2",
        "2 of 2",
        "3 of 3",
        "DaemonSet mesh/gatewright-node has no ready pod",
      ],
    );
  });
});
