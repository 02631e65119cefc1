import assert from "node:assert/strict";
import type { DeploymentStatus } from "@gatewright/crd-types/apps/v1";
import type { ContainerStatus, PodStatus } from "@gatewright/crd-types/core/v1";
import { manifest } from "../../../../../../test/support/manifest.ts";
import { podFailure, proxyStateOf } from "./proxy-state.ts";
import { deploymentState } from "./workload.ts";

const stateOf = (replicas: number, status: DeploymentStatus, troubles: readonly string[] = [], problem?: string) => {
  const spec = { replicas, selector: {}, template: { metadata: {} } };
  const state = proxyStateOf([deploymentState(manifest("Deployment", {}, { spec, status }))], troubles, problem);
  return state.kind === "pending" ? state.message : state.kind;
};

describe("proxyStateOf()", () => {
  it("is ready as soon as one proxy serves", () => {
    assert.equal(stateOf(3, { readyReplicas: 1, unavailableReplicas: 2 }, ["ImagePullBackOff"]), "ready");
  });

  it("says why no proxy is ready", () => {
    assert.equal(stateOf(2, {}), "0 of 2 proxies are ready");
    assert.equal(stateOf(2, {}, ["Pull: no", "Pull: no"]), "0 of 2 proxies are ready: Pull: no");
    const quota = { type: "ReplicaFailure", status: "True", message: "pods are forbidden: exceeded quota" } as const;
    assert.equal(stateOf(1, { conditions: [quota] }), "0 of 1 proxies are ready: pods are forbidden: exceeded quota");
    assert.equal(stateOf(0, {}), "there are no proxies: replicas is 0");
    assert.deepEqual(proxyStateOf([], []), { kind: "pending", message: "the proxies are being deployed" });
  });

  it("knows that Envoys run although an object cannot be applied", () => {
    const spec = { selector: {}, template: { metadata: {} } };
    const status = { readyReplicas: 1 };
    const running = deploymentState(manifest("Deployment", {}, { spec, status }));
    assert.deepEqual(proxyStateOf([running], [], "no"), { kind: "pending", message: "no", hasReadyEnvoy: true });
  });

  it("is pending while an object cannot be applied, and truncates the message", () => {
    assert.equal(stateOf(1, { readyReplicas: 1 }, [], "exceeded quota"), "exceeded quota");
    assert.equal(stateOf(1, {}, ["x".repeat(5_000)]).length, 401);
  });
});

describe("podFailure()", () => {
  const troubleOf = (status: PodStatus, more = {}) => podFailure(manifest("Pod", { ...more }, { status }));
  const container = (status: Partial<ContainerStatus>): PodStatus => ({
    containerStatuses: [{ name: "envoy", ready: false, restartCount: 0, image: "", imageID: "", ...status }],
  });

  it("says why a pod does not run", () => {
    const unscheduled = {
      type: "PodScheduled",
      status: "False",
      reason: "Unschedulable",
      message: "no nodes",
    } as const;
    assert.equal(troubleOf({ conditions: [unscheduled] }), "Unschedulable: no nodes");
    const waiting = { reason: "ErrImagePull", message: "not found" };
    assert.equal(troubleOf(container({ state: { waiting } })), "ErrImagePull: not found");
    const terminated = { exitCode: 1, reason: "Error" };
    assert.equal(
      troubleOf(container({ state: { waiting: { reason: "CrashLoopBackOff" } }, lastState: { terminated } })),
      "CrashLoopBackOff: it exited with Error 1",
    );
  });

  it("returns nothing for a healthy pod", () => {
    assert.equal(troubleOf({}), undefined);
    assert.equal(troubleOf(container({ state: { waiting: { reason: "ContainerCreating" } } })), undefined);
    assert.equal(troubleOf(container({ state: { running: {} } })), undefined);
    const failing = container({ state: { waiting: { reason: "ErrImagePull" } } });
    assert.equal(troubleOf(failing, { deletionTimestamp: "2026-01-01T00:00:00Z" }), undefined);
  });
});
