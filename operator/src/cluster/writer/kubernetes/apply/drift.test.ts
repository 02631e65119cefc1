import assert from "node:assert/strict";
import { driftedPaths } from "./drift.ts";

describe("differences()", () => {
  const desired = {
    spec: { type: "A", containers: [{ name: "envoy", args: ["-c", "x"], env: [] }], list: ["a", "b"], empty: {} },
    metadata: { ownerReferences: [{ uid: "1", name: "web" }] },
  };

  it("ignores additional fields", () => {
    const observed = {
      status: {},
      spec: {
        type: "A",
        more: 1,
        containers: [{ name: "sidecar" }, { name: "envoy", args: ["-c", "x"], env: [], image: "y" }],
        list: ["a", "b"],
        empty: { filled: true },
      },
      metadata: {
        name: "web",
        ownerReferences: [
          { uid: "2", name: "web" },
          { uid: "1", name: "web", controller: true },
        ],
      },
    };
    assert.deepEqual(driftedPaths(desired, observed), []);
  });

  it("ignores different forms of the same quantity", () => {
    const resources = (cpu: string, memory: string) => ({ resources: { requests: { cpu }, limits: { memory } } });
    assert.deepEqual(driftedPaths(resources("0.5", "1024Mi"), resources("500m", "1Gi")), []);
    assert.deepEqual(driftedPaths(resources("0.5", "1G"), resources("400m", "1Gi")), [
      "resources.requests.cpu",
      "resources.limits.memory",
    ]);
    assert.deepEqual(driftedPaths({ labels: { a: "1024" } }, { labels: { a: "1Ki" } }), ["labels.a"]);
  });

  it("ignores tolerations that a platform adds, but not a removed one", () => {
    const pod = (...keys: readonly string[]) => ({ spec: { tolerations: keys.map((key) => ({ key })) } });
    assert.deepEqual(driftedPaths(pod("ours"), pod("theirs", "ours")), []);
    assert.deepEqual(driftedPaths(pod("ours"), pod("theirs")), ["spec.tolerations"]);
  });

  it("returns the paths of missing and different values", () => {
    const observed = {
      spec: { type: "B", containers: [{ name: "envoy", args: ["-c"] }], list: ["b", "a"], empty: "x" },
      metadata: { ownerReferences: [] },
    };
    assert.deepEqual(driftedPaths(desired, observed), [
      "spec.type",
      "spec.containers[envoy].args",
      "spec.containers[envoy].env",
      "spec.list[0]",
      "spec.list[1]",
      "spec.empty",
      "metadata.ownerReferences[1]",
    ]);
    assert.deepEqual(driftedPaths(desired, undefined), [""]);
  });
});
