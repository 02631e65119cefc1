import assert from "node:assert/strict";
import type { ApiServer } from "../cluster/kubernetes/index.ts";
import { createFakeApiServer, createManualTime } from "../cluster/kubernetes/testing/index.ts";
import { fieldOf, fieldsOf, silentLogger } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import { createSecretKeeper, type WatchedSecret } from "./generated-secret.ts";
import { ensureSessionKey, sessionKeySecret } from "./session-key.ts";
import { valkeyPasswordSecret } from "./store-password.ts";

/** A cluster with room for one Secret. */
function createCluster() {
  const clock = createManualTime();
  const world = { stored: undefined as unknown, failures: 0, events: [] as string[] };
  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async ({ method, body }) => {
      if (world.failures-- > 0) return { status: 503, body: {} };
      if (method === "GET") return { status: world.stored === undefined ? 404 : 200, body: world.stored };
      if (world.stored !== undefined) return { status: 409, body: {} };
      const metadata = { ...fieldsOf(fieldOf(body, "metadata")), uid: crypto.randomUUID() };
      return { status: 201, body: (world.stored = { ...fieldsOf(body), metadata }) };
    },
  };
  const events = { tell: (_: unknown, { reason }: { readonly reason: string }) => void world.events.push(reason) };
  const keep = (kept: WatchedSecret) => {
    const keeper = createSecretKeeper({ api, clock, events, namespace: "system", logger: silentLogger }, kept);
    return (kind: string, object?: unknown, namespace = "system") => {
      keeper.observe([{ kind, key: `${namespace}/${kept.name}`, object } as Change]);
      return clock.settle();
    };
  };
  async function replica() {
    const initial = await ensureSessionKey(api, "system");
    const state = { key: initial.value.reveal() };
    return { state, sees: keep({ ...sessionKeySecret, initial, onChange: (key) => (state.key = key.reveal()) }) };
  }
  return { clock, world, keep, replica };
}

describe("createSecretKeeper()", () => {
  const supplied = { data: { key: btoa("k".repeat(32)) } };

  it("restores a deleted session key, also after a failure, so that a later replica has the same", async () => {
    const { clock, world, replica } = createCluster();
    const [first, second] = [await replica(), await replica()];
    Object.assign(world, { stored: undefined, failures: 2 });
    await Promise.all([first.sees("Secret"), second.sees("Secret")]);
    await clock.advance(5_000);
    assert.equal((await replica()).state.key, first.state.key);
    // The recorder writes only the leader's.
    assert.deepEqual(world.events, ["SecretRestored", "SecretRestored"]);
  });

  it("follows the key of a replica that started before the Secret was restored", async () => {
    const { world, replica } = createCluster();
    const first = await replica();
    world.stored = undefined;
    const second = await replica();
    assert.notEqual(first.state.key, second.state.key);
    await first.sees("Secret");
    assert.equal(first.state.key, second.state.key);
  });

  it("keeps its key while the Secret has a short one, and does not write an administrator's Secret", async () => {
    const { world, replica } = createCluster();
    world.stored = supplied;
    const { state, sees } = await replica();
    for (const stored of [{ data: { key: btoa("short") } }, undefined]) {
      world.stored = stored;
      await sees("Secret", stored);
      assert.deepEqual([state.key, world.stored], [supplied.data.key, stored]);
    }
  });

  it("ignores a Secret and a Service of the same name in another namespace", async () => {
    const { world, keep } = createCluster();
    const sees = keep(valkeyPasswordSecret);
    const theirs = { data: { password: btoa("p".repeat(32)) } };
    await sees("Service", {}, "tenant");
    assert.equal(world.stored, undefined);
    await sees("Service", {});
    const data = fieldOf(world.stored, "data");
    await sees("Secret", theirs, "tenant");
    await sees("Service", undefined, "tenant");
    world.stored = undefined;
    await sees("Secret");
    assert.deepEqual(
      [fieldOf(world.stored, "data"), fieldOf(fieldOf(world.stored, "metadata"), "namespace")],
      [data, "system"],
    );
  });

  it("creates Valkey's password only while its Service exists, and restores the same", async () => {
    const { clock, world, keep } = createCluster();
    const sees = keep(valkeyPasswordSecret);
    const password = () => fieldOf(fieldOf(world.stored, "data"), "password");
    await clock.advance(60_000);
    assert.equal(password(), undefined);
    await sees("Service", {});
    const first = password();
    assert.match(atob(String(first)), /^[0-9a-f]{64}$/);
    world.stored = undefined;
    await sees("Secret");
    assert.equal(password(), first);
    await sees("Service");
    world.stored = undefined;
    await sees("Secret");
    assert.equal(password(), undefined);
  });
});
