import assert from "node:assert/strict";
import type { ContainerStatus, Pod, PodStatus } from "@gatewright/crd-types/core/v1";
import { manifest } from "../../../../../../test/support/manifest.ts";
import { envoyPodStateOf, obstaclesOfDaemonSet, obstaclesOfDeployment } from "./obstacles.ts";

const created = "2026-01-01T00:00:00Z";
const stateOf = (status: PodStatus, more: Partial<Pod> = {}) =>
  envoyPodStateOf("shop/a", manifest("Pod", { name: "a", creationTimestamp: created }, { status, ...more }));
const container = (status: Partial<ContainerStatus>) =>
  stateOf({
    containerStatuses: [{ name: "envoy", ready: false, restartCount: 0, image: "x:1", imageID: "", ...status }],
  })?.obstacle;

describe("the obstacles of Envoys", () => {
  it("are the same in each phase of the kubelet's retries", () => {
    for (const reason of ["ErrImagePull", "ImagePullBackOff"])
      assert.deepEqual(container({ state: { waiting: { reason, message: reason } } }), {
        reason: "ImagePullFailed",
        message: "pod a cannot pull the image x:1",
        since: created,
        usualMs: 20_000,
      });
    const ended = { terminated: { exitCode: 137, reason: "OOMKilled" } };
    for (const status of [
      { state: ended },
      { state: { waiting: { reason: "CrashLoopBackOff" } }, lastState: ended },
      { state: { running: {} }, lastState: ended },
    ])
      assert.partialDeepStrictEqual(container(status), {
        reason: "ContainerFailed",
        message: "pod a does not stay up: its container envoy has ended with exit code 137 (OOMKilled)",
      });
  });

  it("name a container that cannot be created, and give a normal start more time", () => {
    const waiting = { reason: "CreateContainerConfigError", message: 'secret "x" not found' };
    assert.match(container({ state: { waiting } })?.message ?? "", /container envoy: secret "x" not found$/);
    for (const state of [{ waiting: { reason: "ContainerCreating" } }, { running: {} }])
      assert.partialDeepStrictEqual(container({ state }), { reason: "NotReady", usualMs: 180_000 });
  });

  it("let a pod with host ports wait until the pod before it has drained", () => {
    const conditions = [{ type: "PodScheduled", status: "False", message: "no free ports" } as const];
    const expected = { reason: "Unschedulable", message: "pod a cannot be scheduled: no free ports" };
    assert.partialDeepStrictEqual(stateOf({ conditions })?.obstacle, { ...expected, usualMs: 20_000 });
    const containers = [{ name: "envoy", ports: [{ containerPort: 80, hostPort: 80 }] }];
    const spec = { containers, terminationGracePeriodSeconds: 40 };
    assert.partialDeepStrictEqual(stateOf({ conditions }, { spec })?.obstacle, { ...expected, usualMs: 60_000 });
  });

  it("leave out pods that are ready, have ended or are being deleted", () => {
    assert.deepEqual(stateOf({ conditions: [{ type: "Ready", status: "True" }] }), {
      key: "shop/a",
      obstacle: undefined,
    });
    assert.equal(stateOf({ phase: "Failed" }), undefined);
    assert.equal(stateOf({}, { metadata: { deletionTimestamp: created } }), undefined);
  });

  it("include pods that the cluster refuses", () => {
    const conditions = [{ type: "ReplicaFailure", status: "True", message: "exceeded quota" } as const];
    const spec = { selector: {}, template: { metadata: {} } };
    const object = { apiVersion: "apps/v1", metadata: { name: "web" }, spec } as const;
    const [quota] = obstaclesOfDeployment({ ...object, kind: "Deployment", status: { conditions } });
    assert.equal(quota?.message, "the Deployment cannot create a pod: exceeded quota");
    const reasonsWith = (currentNumberScheduled: number) => {
      const status = { currentNumberScheduled, desiredNumberScheduled: 3, numberMisscheduled: 0, numberReady: 2 };
      return obstaclesOfDaemonSet({ ...object, kind: "DaemonSet", status }).map(({ reason }) => reason);
    };
    assert.deepEqual([reasonsWith(2), reasonsWith(3)], [["PodsRefused"], []]);
  });
});
