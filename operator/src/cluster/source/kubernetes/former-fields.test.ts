import assert from "node:assert/strict";
import { fieldOf } from "../../../core/lib/index.ts";
import { readObjects } from "../files/index.ts";
import { readClusterObject } from "./read-object.ts";

const metadata = { name: "shop", namespace: "demo", resourceVersion: "1" };
const targetRefs = [{ group: "", kind: "Service", name: "app" }];
const holders = [
  ["HTTPRoute", "gateway.networking.k8s.io/v1", (sessionPersistence: object) => ({ rules: [{ sessionPersistence }] })],
  ["GRPCRoute", "gateway.networking.k8s.io/v1", (sessionPersistence: object) => ({ rules: [{ sessionPersistence }] })],
  [
    "XBackendTrafficPolicy",
    "gateway.networking.x-k8s.io/v1alpha1",
    (sessionPersistence: object) => ({ targetRefs, sessionPersistence }),
  ],
] as const;
const sessions = [
  [
    { sessionName: "basket", absoluteTimeout: "1h", cookieConfig: { lifetimeType: "Permanent" } },
    { absoluteTimeout: "1h", cookie: { name: "basket", lifetimeType: "Permanent" } },
  ],
  [
    { type: "Header", sessionName: "X-Basket" },
    { type: "Header", header: { name: "X-Basket" } },
  ],
] as const;

describe("sessions in the form of Gateway API v1.6", () => {
  for (const [kind, apiVersion, specOf] of holders)
    it(`are read like those of v1.7 in ${kind}s, from a file and from a cluster`, () => {
      for (const pair of sessions) {
        const objects = pair.map((session) => ({ apiVersion, kind, metadata, spec: specOf(session) }));
        const [former, current] = objects.map((object) => readObjects(object));
        assert.ok(fieldOf(former?.objects[0]?.object, "spec"));
        assert.deepEqual(former?.objects, current?.objects);
        assert.match(`${former?.problems[0]?.severity} ${former?.problems[0]?.message}`, /^warning .*v1\.3 to v1\.6/);
        const [stored, ...others] = objects.map((object) => readClusterObject(kind, object));
        assert.deepEqual([stored], others);
      }
    });
});
