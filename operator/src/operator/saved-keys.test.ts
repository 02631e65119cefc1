import assert from "node:assert/strict";
import type { ApiServer } from "../cluster/kubernetes/index.ts";
import { createFakeApiServer, createManualTime } from "../cluster/kubernetes/testing/index.ts";
import { fieldsOf, silentLogger, textOf } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import { createSavedKeys } from "./saved-keys.ts";

/** Two replicas, which see each write at once. */
function replicas() {
  const clock = createManualTime();
  const world = { leader: 0, isWanted: true, failures: 0, longest: 0, key: "", writes: 0 };
  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async ({ path, body }) => {
      if (world.failures-- > 0) throw new Error("down");
      const change = { kind: "ConfigMap", key: `system/${path.split("/").at(-1)}`, object: body } as Change;
      for (const value of Object.values(fieldsOf(fieldsOf(body)["data"])))
        world.longest = Math.max(world.longest, textOf(value).length);
      Object.assign(world, { key: change.key, writes: world.writes + 1 });
      await Promise.resolve();
      for (const each of both) each.observe([change]);
      return { status: 200, body: {} };
    },
  };
  const common = { api, clock, namespace: "system", controllerName: "c", logger: silentLogger };
  const replica = (index: number) =>
    createSavedKeys({ ...common, isWanted: () => world.isWanted, isLeader: () => world.leader === index });
  const both = [replica(0), replica(1)] as const;
  return { clock, world, first: both[0], second: both[1] };
}

describe("createSavedKeys()", () => {
  it("shares the leader's keys in values that the operator does not drop, after a failed write too", async () => {
    const { clock, world, first, second } = replicas();
    const text = Array.from({ length: 20_000 }, (_, index) => index).join();
    world.failures = 1;
    first.write("a", text);
    await clock.advance(5_000);
    assert.equal(second.read("a"), text);
    assert.ok(world.longest <= 16 * 1024);
  });

  it("lets a new leader write only what the old one has not overtaken", async () => {
    const { clock, world, first, second } = replicas();
    second.write("a", "old");
    second.write("b", "only here");
    first.write("a", "new");
    await clock.settle();
    assert.equal(first.read("b"), undefined);
    world.leader = 1;
    second.update();
    await clock.settle();
    assert.deepEqual([first.read("a"), first.read("b")], ["new", "only here"]);
  });

  for (const [damage, object] of [
    ["deleted", undefined],
    ["emptied", {}],
  ] as const)
    it(`writes keys again that were ${damage}, also as a leader that has only read them`, async () => {
      const { clock, world, first, second } = replicas();
      first.write("a", "keys");
      await clock.settle();
      for (const leader of [0, 1]) {
        world.leader = leader;
        for (const each of [first, second]) each.observe([{ kind: "ConfigMap", key: world.key, object } as Change]);
        await clock.settle();
        assert.deepEqual([first.read("a"), second.read("a"), world.writes], ["keys", "keys", 2 + leader]);
      }
    });

  it("deletes keys ten to twenty minutes after their last filter", async () => {
    const { clock, world, first } = replicas();
    first.write("a", "keys");
    await clock.advance(3_600_000);
    world.isWanted = false;
    await clock.advance(600_000);
    assert.equal(first.read("a"), "keys");
    await clock.advance(600_000);
    assert.equal(first.read("a"), undefined);
  });
});
