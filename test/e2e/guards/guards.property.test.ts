// A guard holds through every edit: a request that both the old and the new configuration refuse is never served.
import assert from "node:assert/strict";
import fc from "fast-check";
import { fuzzSettings } from "../../support/fuzz.ts";
import { type GuardedGateway, startGuardedGateway } from "../support/guard-edits.ts";
import { forms, type Guard, isExtension, marks, type Setup } from "../support/guard-setup.ts";

const fields = {
  form: fc.constantFrom(...forms),
  alias: fc.constantFrom("a", "b"),
  phase: fc.constantFrom("AUTHN", "AUTHZ", "STATS"),
  priority: fc.integer({ min: 0, max: 2 }),
  target: fc.constantFrom("all", "selector", "class"),
  ports: fc.constantFrom("all", "all", "first"),
  failStrategy: fc.constantFrom("FAIL_CLOSE", "FAIL_OPEN"),
  build: fc.constantFrom(0, 1),
  isBroken: fc.constantFrom(false, false, false, true),
} as const;

const gatewayFields = {
  hasSecondListener: fc.boolean(),
  listenerHasHostname: fc.boolean(),
  routes: fc.constantFrom("one", "two", "only /a"),
} as const;

type Change = (setup: Setup) => Setup;

const some = <T extends object>(from: { readonly [K in keyof T]: fc.Arbitrary<T[K]> }): fc.Arbitrary<Partial<T>> =>
  fc.record(from, { requiredKeys: [] }) as fc.Arbitrary<Partial<T>>;

const ofGuard = (change: fc.Arbitrary<Partial<Guard>>): fc.Arbitrary<Change> =>
  fc.tuple(fc.nat(marks.length - 1), change).map(([which, changed]) => (setup) => ({
    ...setup,
    guards: setup.guards.map((guard, at) => (at === which ? { ...guard, isBroken: false, ...changed } : guard)),
  }));

/** Each guard takes over what another one has refused. Only in the phases of guards do two versions of an extension overlap. */
const passOn: Change = (setup) => {
  const movable = setup.guards.filter((guard) => !isExtension(guard) || guard.phase !== "STATS");
  const markOf = (guard: Guard) => (movable.includes(guard) && movable.at(movable.indexOf(guard) - 1)) || guard;
  return { ...setup, guards: setup.guards.map((guard) => ({ ...guard, mark: markOf(guard).mark })) };
};

const change = fc.oneof(
  { weight: 3, arbitrary: ofGuard(fc.record({ form: fields.form })) },
  { weight: 2, arbitrary: ofGuard(fc.record({ phase: fields.phase })) },
  { weight: 3, arbitrary: ofGuard(some<Omit<Guard, "mark">>(fields)) },
  some<Omit<Setup, "guards">>(gatewayFields).map(
    (changed): Change =>
      (setup) => ({ ...setup, ...changed }),
  ),
);

/** One or two writes that follow each other closely, each with changes of up to three objects. */
const step = fc.oneof<fc.WeightedArbitrary<Change[][]>[]>(
  { weight: 6, arbitrary: fc.array(fc.array(change, { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 2 }) },
  { weight: 1, arbitrary: fc.constant([[passOn]]) },
);

/** A rule can have only one rbac filter. */
const possible: Change = (setup) => {
  const first = setup.guards.find(({ form }) => form === "rule");
  const guards = setup.guards.map(
    (each): Guard => (each.form === "rule" && each !== first ? { ...each, form: "lua" } : each),
  );
  return { ...setup, guards };
};

const start: fc.Arbitrary<Setup> = fc.record({
  ...gatewayFields,
  guards: fc.tuple(...marks.map((mark) => fc.record({ ...fields, mark: fc.constant(mark) }))),
});

describe("random edits of guards, listeners and routes", function () {
  const { numRuns, seed } = fuzzSettings(1_000);
  // A step takes as long as many inputs of a parser.
  const steps = Math.ceil(numRuns / 25);
  this.timeout(60_000 + steps * 10_000);
  let gateway: GuardedGateway;
  before(async () => {
    gateway = await startGuardedGateway();
  });
  after(() => gateway.close());

  it("serve no request that is refused before and after", async () => {
    let [setup = assert.fail()] = fc.sample(start.map(possible), { seed, numRuns: 1 });
    await gateway.edit(setup);
    for (const [at, writes] of fc.sample(step, { seed, numRuns: steps, unbiased: true }).entries()) {
      const history = [setup];
      for (const changes of writes)
        history.push((setup = changes.reduce((before, each) => possible(each(before)), setup)));
      const about = `step ${at} of FUZZ_SEED=${seed}:\n${history.map((each) => JSON.stringify(each)).join("\n")}`;
      const { served } = await gateway.edit(...history.slice(1)).catch((cause: unknown) => {
        throw new Error(`${about}\n${String(cause)}`);
      });
      assert.equal(served.size, 0, `served ${[...served].join(", ")} in ${about}`);
    }
  });
});
