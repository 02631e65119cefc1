import assert from "node:assert/strict";
import type { ApiServer } from "../cluster/kubernetes/index.ts";
import { createFakeApiServer } from "../cluster/kubernetes/testing/index.ts";
import { ensureSessionKey } from "./session-key.ts";

const storing = (stored?: unknown): ApiServer => ({
  ...createFakeApiServer(),
  request: async ({ method, body }) => {
    if (method === "GET") return { status: stored === undefined ? 404 : 200, body: stored };
    return stored === undefined ? { status: 201, body: (stored = body) } : { status: 409, body: {} };
  },
});

describe("ensureSessionKey()", () => {
  it("gives one key to replicas that start together or later, and another to another cluster", async () => {
    const api = storing();
    const keys = await Promise.all([ensureSessionKey(api, "system"), ensureSessionKey(api, "system")]);
    const all = [...keys, await ensureSessionKey(api, "system"), await ensureSessionKey(storing(), "system")];
    assert.deepEqual(
      all.map((key) => key.value.equals(keys[0].value)),
      [true, true, true, false],
    );
  });

  it("rejects a short key", () =>
    assert.rejects(ensureSessionKey(storing({ data: { key: btoa("short") } }), "system"), /at least 32 bytes/));
});
