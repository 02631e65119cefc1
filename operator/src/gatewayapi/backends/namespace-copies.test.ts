import assert from "node:assert/strict";
import { type Cluster, failoverMemberClusters, type TrafficPolicy } from "../../core/ir/index.ts";
import { bufferLimitedClusterName, ruleRetriesClusterName, upgradeClusterNames } from "./cluster-name.ts";
import { deriveClusterVariant } from "./cluster-variant.ts";
import { failoverCluster } from "./failover-cluster.ts";
import { clusterForNamespace } from "./namespace-copies.ts";

const clusterOf = (namespace: string, traffic?: TrafficPolicy): Cluster => ({
  name: `${namespace}/app|80`,
  origin: { kind: "Service", namespace, name: "app" },
  endpoints: { kind: "eds" },
  protocol: "http1",
  connectTimeoutMs: 1,
  ...(traffic && { traffic }),
});

const limits = { maxRequests: 1 };

describe("clusterForNamespace()", () => {
  for (const traffic of [
    { limits },
    { buffers: { connectionBytes: 2 ** 20 } },
    { outliers: { errors: 1, ejectionMs: 1, maxPercent: 1 } },
    { shedding: { windowMs: 1, minRequestsPerSecond: 1, maxPercent: 1 } },
    { retryBudget: { percent: 1, minRetries: 1 } },
  ])
    it(`gives each other namespace a copy of a cluster with ${Object.keys(traffic).join()}`, () => {
      const own = clusterOf("a", traffic);
      assert.equal(clusterForNamespace(own, "a"), own);
      assert.deepEqual(clusterForNamespace(own, "b"), { ...own, name: "a/app|80|for-b" });
      assert.deepEqual(deriveClusterVariant(own, "a/app|80|for-b"), clusterForNamespace(own, "b"));
    });

  it("shares a cluster that counts nothing", () =>
    assert.equal(clusterForNamespace(clusterOf("a", { algorithm: "random" }), "b").name, "a/app|80"));

  it("copies the members of a failover cluster that count, unless the namespace owns them", () => {
    const own = failoverCluster([clusterOf("a", { limits }), clusterOf("a-b", { limits }), clusterOf("c")]);
    assert.deepEqual(
      ["a", "a-b"].map((namespace) => failoverMemberClusters(clusterForNamespace(own, namespace))),
      [
        ["a/app|80|member", "a-b/app|80|member+for-a", "c/app|80|last-member"],
        ["a/app|80|member+for-a-b", "a-b/app|80|member", "c/app|80|last-member"],
      ],
    );
  });

  it("keeps the variants of a copy apart from the owner's", () => {
    const own = { ...clusterOf("a", { limits }), protocol: "http2" } as const;
    const { name } = clusterForNamespace(own, "b");
    assert.deepEqual(deriveClusterVariant(own, ruleRetriesClusterName(name))?.ruleRetries, { statsName: name });
    const [upgrades, http1] = upgradeClusterNames(name);
    assert.deepEqual(deriveClusterVariant(own, upgrades)?.endpoints, {
      kind: "attempts",
      clusters: [http1, name, http1],
    });
  });
});

describe("the cluster of rules with a large buffer", () => {
  const buffered = (name: string) => bufferLimitedClusterName(name, { namespace: "b-c", bytes: 2 ** 20 });
  const own = { ...clusterOf("a"), protocol: "http2" } as const;

  it("sends upgrades through the clusters that the rule names", () => {
    const [upgrades = "", http1, http2] = upgradeClusterNames(own.name).map(buffered);
    assert.deepEqual(deriveClusterVariant(own, upgrades)?.endpoints, {
      kind: "attempts",
      clusters: [http1, http2, http1],
    });
  });

  it("tries the standbys that the rule names", () => {
    const failover = failoverCluster([own, clusterOf("c")]);
    const membersAt = (name: string) => failoverMemberClusters(deriveClusterVariant(failover, name) ?? own);
    for (const name of [failover.name, ruleRetriesClusterName(failover.name), upgradeClusterNames(failover.name)[0]])
      assert.deepEqual(membersAt(buffered(name)), membersAt(name).map(buffered));
    assert.equal(membersAt(buffered(failover.name)).length, 2);
  });
});
