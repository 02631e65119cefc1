import assert from "node:assert/strict";
import type { Deployment } from "@gatewright/crd-types/apps/v1";
import { Testing } from "cdk8s";
import { Operator, RateLimitService } from "./index.ts";

const options = { namespace: "gateways", image: "gatewright:v1", replicas: 2, controllerName: "example.com/a" };
const synthesize = (Chart: typeof Operator | typeof RateLimitService) =>
  Testing.synth(new Chart(Testing.app(), "any", options));
const podsOf = (objects: readonly Deployment[]) =>
  objects.flatMap(({ kind, spec }) => (kind === "Deployment" && spec ? [spec.template] : []));

describe("RateLimitService", () => {
  it("gives both programs the password that the operator generates, and has no value that differs between runs", () => {
    const objects = synthesize(RateLimitService);
    assert.deepEqual(synthesize(RateLimitService), objects);
    const [service, store] = podsOf(objects).map(({ spec }) => spec?.containers[0]);
    const valueFrom = { secretKeyRef: { name: "gatewright-ratelimit-store", key: "password" } };
    assert.deepEqual(service?.env?.at(-1), { name: "REDIS_AUTH", valueFrom });
    assert.deepEqual(store?.env, [{ name: "PASSWORD", valueFrom }]);
    assert.deepEqual(store.args?.slice(-2), ["--requirepass", "$(PASSWORD)"]);
  });

  it("keeps a terminating pod of the service running for 5 s", () => {
    const [service] = podsOf(synthesize(RateLimitService));
    assert.deepEqual(service?.spec?.containers[0]?.lifecycle, { preStop: { sleep: { seconds: 5 } } });
  });
});

describe("the pods of Deployments", () => {
  it("let Cluster Autoscaler discard each emptyDir", () => {
    const pods = podsOf([RateLimitService, Operator].flatMap(synthesize));
    assert.equal(pods.length, 3);
    for (const { metadata, spec } of pods)
      assert.deepEqual(
        metadata?.annotations?.["cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"]?.split(",") ?? [],
        spec?.volumes?.filter(({ emptyDir }) => emptyDir).map(({ name }) => name),
      );
  });
});
