import assert from "node:assert/strict";
import type { ProxyDeployment } from "../../core/ir/index.ts";
import { cpuTargetWarnings } from "./parameters.ts";

const autoscaling = { maxReplicas: 10 };
const fourCores = { requests: { cpu: "4" } };
const warningFor = (deployment: ProxyDeployment) => cpuTargetWarnings({ autoscaling, ...deployment })[0]?.message;

describe("cpuTargetWarnings()", () => {
  it("warns if the workers cannot reach the target, and its advice ends the warning", () => {
    assert.match(warningFor({ resources: fourCores }) ?? "", /3\.52 cores.*only 2 cores.*concurrency to 4,/);
    assert.equal(warningFor({ resources: fourCores, concurrency: 4 }), undefined);
    assert.match(warningFor({ resources: { limits: { cpu: "4" } }, concurrency: 1 }) ?? "", /only 1 core;/);
  });

  it("warns if the CPU limit is below the target", () => {
    const high = { ...autoscaling, targetCPUPercent: 150 };
    assert.match(warningFor({ autoscaling: high, resources: { limits: { cpu: "500m" } } }) ?? "", /limit is 0\.5/);
  });

  it("accepts targets that Envoy can reach, and autoscalers that it cannot judge", () => {
    for (const deployment of [
      {},
      { resources: { requests: { cpu: "2" } } },
      { resources: { limits: { cpu: "8" } } },
      { resources: fourCores, autoscaling: { ...autoscaling, targetCPUPercent: 40 } },
      { resources: fourCores, patches: [{ kind: "HorizontalPodAutoscaler", value: {} }] },
    ])
      assert.equal(warningFor(deployment), undefined, JSON.stringify(deployment));
  });
});
