import assert from "node:assert/strict";
import type { Grants } from "../refs/index.ts";
import { urlBackend } from "./backend.ts";
import type { BackendPurpose } from "./purposes.ts";
import { backendResolverFor } from "./resolve.ts";

const open = urlBackend({
  name: "a/app|80",
  origin: { kind: "Service", namespace: "a", name: "app" },
  endpoints: { kind: "eds" },
  protocol: "http1",
  connectTimeoutMs: 5_000,
});

const granted: Grants = { permits: () => true };

/** As for a consumer route of the mesh, which needs no grant for its parent. */
const implied: Grants = { ...granted, byOwner: { permits: () => false } };

function resolves(purpose: BackendPurpose, namespace: string, grants: Grants, guard?: string): boolean {
  const view = guard === undefined ? open : { ...open, guard };
  const resolve = backendResolverFor({ group: "", kind: "Referrer", namespace }, grants, () => view);
  return resolve({ name: "app", namespace: "a", port: 80 }, purpose).kind === "cluster";
}

describe("backendResolverFor", () => {
  const expected: Readonly<Record<BackendPurpose, readonly [own: boolean, granted: boolean, implied: boolean]>> = {
    requests: [true, true, true],
    standby: [true, true, true],
    connections: [true, true, false],
    standbyConnections: [false, false, false],
    mirror: [false, false, false],
    ruleAuthorization: [true, false, false],
    listenerAuthorization: [true, true, false],
    filterServer: [true, true, false],
    errorPages: [false, false, false],
    provider: [true, true, false],
    callout: [true, true, false],
    picker: [true, true, false],
    collector: [true, true, false],
  };

  for (const purpose of Object.keys(expected) as readonly BackendPurpose[])
    it(`lets the owner of a guarded backend decide about ${purpose}`, () => {
      const all = (guard?: string) => [
        resolves(purpose, "a", granted, guard),
        resolves(purpose, "b", granted, guard),
        resolves(purpose, "b", implied, guard),
      ];
      assert.deepEqual(all("a/login"), expected[purpose]);
      assert.deepEqual(all(), [true, true, true]);
    });
});
