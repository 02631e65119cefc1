import assert from "node:assert/strict";
import type { ObjectEvent } from "../../cluster/kubernetes/index.ts";
import { createPodAddressTracker } from "./pod-addresses.ts";

function pod(
  key: string,
  ips: readonly string[],
  { minute = 0, phase = "Running", hostNetwork = false, nodeName = "one", restartCount = 0 } = {},
): ObjectEvent {
  const [namespace = "", name = ""] = key.split("/");
  const status = { phase, startTime: `2026-01-01T00:0${minute}:00Z`, podIPs: ips.map((ip) => ({ ip })) };
  return {
    kind: "present",
    key,
    object: {
      metadata: { namespace, name, resourceVersion: "1" },
      spec: { hostNetwork, nodeName },
      status: { ...status, containerStatuses: [{ restartCount }] },
    },
  };
}

function located(...events: readonly ObjectEvent[]) {
  const nodes = new Map<string, readonly string[]>();
  const observe = createPodAddressTracker((node, addresses) =>
    addresses
      ? nodes.set(
          node,
          addresses.map(({ namespace, address }) => `${namespace} ${address}`),
        )
      : nodes.delete(node),
  );
  for (const event of events) observe([event]);
  return Object.fromEntries(nodes);
}

describe("createPodAddressTracker()", () => {
  it("collects the addresses of both families by node", () => {
    assert.deepEqual(
      located(
        pod("a/x", ["10.1.0.2", "fd00::2"]),
        pod("b/y", ["10.1.0.1"]),
        pod("b/x", ["10.1.0.3"], { nodeName: "two" }),
      ),
      {
        one: ["b 10.1.0.1", "a 10.1.0.2", "a fd00::2"],
        two: ["b 10.1.0.3"],
      },
    );
  });

  it("reports a pod as a new one when a container restarts", () => {
    const ids = new Set<unknown>();
    const observe = createPodAddressTracker((_, addresses) => ids.add(addresses?.[0]?.incarnation));
    for (const restartCount of [0, 0, 1]) observe([pod("a/x", ["10.1.0.1"], { restartCount })]);
    assert.equal(ids.size, 2);
  });

  it("ignores finished pods, pods in the node's network, and text that is no address", () => {
    const finished = [pod("a/x", ["10.1.0.1"]), pod("a/x", ["10.1.0.1"], { phase: "Succeeded" })];
    assert.deepEqual(located(...finished, pod("a/y", ["10.0.0.1"], { hostNetwork: true }), pod("a/z", ["}"])), {
      one: [],
    });
  });

  it("gives a reused address to the newer pod, in any order of events", () => {
    const [older, newer] = [pod("a/x", ["10.1.0.1"]), pod("b/x", ["10.1.0.1"], { minute: 1 })];
    const gone = { kind: "gone", key: "a/x" } as const;
    for (const events of [
      [older, newer],
      [newer, older],
      [older, newer, gone],
      [older, gone, newer],
    ])
      assert.deepEqual(located(...events), { one: ["b 10.1.0.1"] });
  });

  it("reports nothing for an update that changes no address", () => {
    let calls = 0;
    const observe = createPodAddressTracker(() => calls++);
    observe([pod("a/x", ["10.1.0.1"], { phase: "Pending" })]);
    observe([pod("a/x", ["10.1.0.1"])]);
    assert.equal(calls, 1);
  });
});
