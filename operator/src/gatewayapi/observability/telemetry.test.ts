import assert from "node:assert/strict";
import { gatewayClass, httpGateway, joinDocuments } from "../../../../test/e2e/support/manifests.ts";
import { createWorld, parseManifests } from "../../../../test/support/translation.ts";
import { createTranslation } from "../index.ts";

const collector = `
apiVersion: v1
kind: Service
metadata: {name: collector, namespace: team-a}
spec: {ports: [{port: 4317}]}`;

const policy = `
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XTelemetryPolicy
metadata: {name: traces, namespace: team-a}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: gw}]
  tracing: {mode: Enabled, provider: {backendRef: {name: collector, port: 4317}}}`;

describe("createTelemetry()", () => {
  it("stops tracing, and says why, if the policy has a field that cannot be read", () => {
    const world = createWorld(createTranslation);
    const listener = () => JSON.stringify(world.ir.listeners.get("team-a/gw|80"));
    world.apply(joinDocuments(gatewayClass, httpGateway(80), collector, policy));
    world.place("team-a/gw");
    assert.match(listener(), /collector/);

    const [object = assert.fail()] = parseManifests(policy);
    world.apply([{ ...object, unread: [{ field: "spec.tracing.future", message: "is unknown" }] }]);
    assert.doesNotMatch(listener(), /collector/);
    assert.match(JSON.stringify(world.statuses.get("XTelemetryPolicy team-a/traces")), /spec\.tracing\.future/);
  });
});
