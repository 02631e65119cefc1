import assert from "node:assert/strict";
import type { Container, PodSpec } from "@gatewright/crd-types/core/v1";
import { Testing } from "cdk8s";
import { MeshNodes, Operator } from "./index.ts";

type Synthesized = { readonly spec?: { readonly template?: { readonly spec: PodSpec } } };

const options = { namespace: "a", image: "image", replicas: 1, controllerName: "a.test/b", mesh: true };

describe("the probes of our containers", () => {
  let containers: readonly Container[];
  before(() => {
    containers = [Operator, MeshNodes]
      .flatMap((Part): Synthesized[] => Testing.synth(new Part(Testing.app(), "part", options)))
      .flatMap(({ spec }) => spec?.template?.spec.containers ?? []);
  });

  it("give each an hour to start", () => {
    const seconds = containers.map(({ name, startupProbe: { periodSeconds = 0, failureThreshold = 0 } = {} }) => [
      name,
      periodSeconds * failureThreshold,
    ]);
    assert.deepEqual(Object.fromEntries(seconds), { operator: 3_600, node: 3_600, test: 3_600 });
  });

  it("give a restarted node five minutes, although the file of its first start is still there", () => {
    assert.equal(containers.find(({ name }) => name === "node")?.livenessProbe?.initialDelaySeconds, 300);
  });

  it("never start Node, which would take the CPU from the container", () => {
    const probes = containers.flatMap((each) => [each.startupProbe, each.readinessProbe, each.livenessProbe]);
    assert.deepEqual(
      probes.flatMap((probe) => probe?.exec?.command?.[0] ?? []),
      ["ip"],
    );
  });
});
