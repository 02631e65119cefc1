import assert from "node:assert/strict";
import type { ApiServer } from "../../cluster/kubernetes/index.ts";
import { createFakeApiServer, createManualTime } from "../../cluster/kubernetes/testing/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import { createSavedGuards } from "./saved-guards.ts";

const login = {
  apiVersion: "config.aether.io/v1",
  kind: "HTTPFilter",
  metadata: { name: "login", namespace: "a", resourceVersion: "7" },
  spec: { basicAuth: { usersFrom: { name: "users" } }, targetRefs: [{ kind: "HTTPRoute", name: "admin" }] },
};
const changeOf = (object: object | undefined) => ({ kind: "HTTPFilter", key: "a/login", object }) as Change;

/** A leader, and what it has written, told and asked of the source. */
function leader(outcome: "kept" | "exists" = "kept") {
  const clock = createManualTime();
  const seen = { written: [] as Change[], notes: [] as string[], kept: [] as Change[], discarded: [] as string[] };
  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async ({ path, body }) => {
      seen.written.push({ kind: "ConfigMap", key: `system/${path.split("/").at(-1)}`, object: body } as Change);
      return { status: 200, body: {} };
    },
  };
  const guards = createSavedGuards({
    api,
    clock,
    namespace: "system",
    controllerName: "c",
    logger: silentLogger,
    isLeader: () => true,
    events: { tell: (_, { note }) => seen.notes.push(note) },
    guards: () => ({
      keep: (change) => {
        seen.kept.push(change);
        return outcome;
      },
      discard: (kind, key) => seen.discarded.push(`${kind} ${key}`),
    }),
  });
  const observe = (...changes: readonly Change[]) => {
    guards.observe(changes);
    return clock.settle();
  };
  return { ...seen, observe };
}

describe("createSavedGuards()", () => {
  async function saved(): Promise<Change> {
    const { observe, written, notes } = leader();
    await observe(changeOf({ ...login, kept: "CRD" }));
    assert.ok(written[0] !== undefined && notes[0]?.includes(`delete the ConfigMap ${written[0].key}`));
    return written[0];
  }

  it("gives a guard to the next operator, and deletes its copy when the guard is created again", async () => {
    const [configMap, next] = [await saved(), leader()];
    await next.observe(configMap);
    assert.partialDeepStrictEqual(next.kept, [changeOf(login)]);
    await next.observe(changeOf(login));
    assert.deepEqual(next.written, [{ ...configMap, object: undefined }]);
  });

  it("deletes a copy whose guard was created again while no operator ran", async () => {
    const [configMap, next] = [await saved(), leader("exists")];
    await next.observe(configMap);
    assert.deepEqual(next.written, [{ ...configMap, object: undefined }]);
  });

  it("ends a guard whose ConfigMap is deleted", async () => {
    const [configMap, next] = [await saved(), leader()];
    await next.observe(configMap);
    await next.observe({ ...configMap, object: undefined });
    assert.deepEqual([next.discarded, next.written], [["HTTPFilter a/login"], []]);
  });

  it("saves nothing of a guard that waits for its namespace", async () => {
    const { observe, written } = leader();
    await observe(changeOf({ ...login, kept: "namespace" }));
    assert.deepEqual(written, []);
  });
});
