import assert from "node:assert/strict";
import type { ObjectEvent } from "../../cluster/kubernetes/index.ts";
import type { MeshNodes } from "../../gatewayapi/index.ts";
import { createNodeCounter } from "./mesh-pods.ts";

const pod = (name: string, nodeName: string, isReady: boolean): ObjectEvent => ({
  kind: "present",
  key: `mesh/${name}`,
  object: {
    metadata: { name, resourceVersion: "1" },
    spec: { nodeName },
    status: { conditions: [{ type: "Ready", status: isReady ? "True" : "False" }] },
  },
});

/** A pod of either DaemonSet on the node of its name's first letter, whose readiness last changed at this second. */
const tested = (name: string, component: string, isReady: boolean, second: number): ObjectEvent => ({
  kind: "present",
  key: `mesh/${name}`,
  object: {
    metadata: { name, resourceVersion: "1", labels: { "app.kubernetes.io/component": component } },
    spec: { nodeName: name[0] },
    status: {
      conditions: [
        { type: "Ready", status: isReady ? "True" : "False", lastTransitionTime: new Date(second * 1000).toJSON() },
      ],
    },
  },
});

describe("createNodeCounter()", () => {
  it("counts a node once its capture test passes, and names it when the test has had its time", () => {
    let [last, nowMs]: [MeshNodes | undefined, number] = [undefined, 100_000];
    const timers = new Set<() => void>();
    const clock = { after: (_: number, action: () => void) => (timers.add(action), () => void timers.delete(action)) };
    const passTo = (second: number) => {
      nowMs = second * 1000;
      for (const action of Array.from(timers)) if (timers.delete(action)) action();
      return last;
    };
    const take = createNodeCounter(
      "mesh",
      clock,
      (nodes) => (last = nodes),
      () => nowMs,
    );
    take([tested("a", "node", true, 100), tested("a-test", "capture-test", false, 0)]);
    assert.match(JSON.stringify(passTo(110)), /"none".*passed its test yet/);
    assert.deepEqual(passTo(140), { kind: "some", ready: 0, total: 1, failing: ["a"] });
    take([tested("b", "node", true, 0), tested("b-test", "capture-test", true, 0)]);
    // A node may lack the pod that tests.
    take([tested("d", "node", true, 0)]);
    assert.deepEqual(passTo(150), { kind: "some", ready: 2, total: 3, failing: ["a"] });
    take([tested("a-test", "capture-test", true, 150)]);
    assert.deepEqual(passTo(160), { kind: "some", ready: 3, total: 3 });
  });

  it("counts nodes rather than pods, reports none at once, and other changes together", () => {
    const counts: MeshNodes[] = [];
    let endPause: (() => void) | undefined;
    const clock = {
      after: (_: number, action: () => void) => {
        endPause = action;
        return () => undefined;
      },
    };
    const take = createNodeCounter("mesh", clock, (nodes) => counts.push(nodes));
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
