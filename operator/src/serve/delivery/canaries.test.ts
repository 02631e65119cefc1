import assert from "node:assert/strict";
import { chooseCanaries, createCanaryHealthCheck, type EnvoyPod, hasHigherErrorRate } from "./canaries.ts";

const runtime = { image: "envoy", env: {} };
const pod = (envoy: string, more: Partial<EnvoyPod> = {}): EnvoyPod => ({
  envoy,
  isReady: true,
  runtime,
  answers: async () => undefined,
  ...more,
});

describe("the first Envoys", () => {
  it("are one ready pod of the class for each Gateway that has several", () => {
    const theirs = { runtime: { image: "theirs", env: {} } };
    const foreign = [pod("x", theirs), pod("y", theirs)];
    const fleet = [[pod("c"), pod("a", { isReady: false }), pod("b")], [pod("single")], foreign, []];
    assert.deepEqual(chooseCanaries(fleet, runtime), ["b"]);
    assert.deepEqual(chooseCanaries([foreign], runtime), ["x"]);
  });

  it("are pods that a webhook has changed only if no other pod can go first", () => {
    const changed = [pod("a", { runtime: undefined }), pod("b", { runtime: undefined })];
    const foreign = ["x", "y"].map((name) => pod(name, { runtime: { image: "theirs", env: {} } }));
    assert.deepEqual(chooseCanaries([changed, foreign, [pod("single")]], runtime), ["a"]);
    assert.deepEqual(chooseCanaries([changed, [pod("c"), pod("d")]], runtime), ["c"]);
  });

  it("come from all namespaces in turn, and from their largest Gateways", () => {
    const gateway = (name: string, count: number) => Array.from({ length: count }, (_, at) => pod(`${name}-${at}`));
    const idle = Array.from({ length: 9 }, (_, at) => gateway(`aaa/g${at}`, 4));
    const first = chooseCanaries([...idle, gateway("prod/small", 2), gateway("prod/large", 3)], runtime);
    assert.deepEqual([first.length, first.slice(0, 4)], [8, ["aaa/g0-0", "prod/large-0", "aaa/g1-0", "prod/small-0"]]);
  });

  it("hold nothing back by being unready, and are not blamed if their whole Gateway was always out of reach", async () => {
    const unready = (name: string, more = {}) => pod(name, { isReady: false, ...more });
    const answering = [[unready("a", { answers: async () => ({ all: 0, errors: 0 }) }), pod("b")]];
    assert.equal((await createCanaryHealthCheck(["a"])(answering, 0)).kind, "well");
    for (const [first, kind] of [
      [["a"], "gone"],
      [["a", "x"], "well"],
    ] as const) {
      const [observe, fleet] = [
        createCanaryHealthCheck(first),
        [
          [unready("a"), unready("b")],
          [pod("x"), pod("y")],
        ],
      ];
      await observe(fleet, 0);
      assert.equal((await observe(fleet, 4_000)).kind, kind);
    }
  });

  for (const [errors, all, otherErrors, otherAll, isWorse] of [
    [10, 10, 0, 20, true],
    [100, 1000, 10, 2000, true],
    [4, 4, 0, 100, false],
    [50, 50, 0, 0, false],
    [50, 50, 100, 100, false],
    [12, 30, 15, 60, false],
    [3000, 100_000, 0, 200_000, false],
  ] as const)
    it(`are ${isWorse ? "" : "not "}clearly worse with ${errors} errors of ${all}, beside ${otherErrors} of ${otherAll}`, () =>
      assert.equal(hasHigherErrorRate({ errors, all }, { errors: otherErrors, all: otherAll }), isWorse));

  it("are not blamed for errors from before, or for statistics that are out of reach", async () => {
    const observe = createCanaryHealthCheck(["a"]);
    for (const more of [0, 100]) {
      const counting = (errors: number) => ({ answers: async () => ({ all: 100 + more, errors }) });
      assert.equal((await observe([[pod("a", counting(100)), pod("b", counting(0))]], more)).kind, "well");
    }
    for (const nowMs of [1_000, 60_000]) assert.equal((await observe([[pod("a"), pod("b")]], nowMs)).kind, "well");
    assert.equal((await observe([[pod("b")]], 61_000)).kind, "gone");
  });

  it("are not blamed for a share of errors that they had before", async () => {
    for (const [errorsBefore, kind] of [
      [50, "well"],
      [0, "failed"],
    ] as const) {
      const observe = createCanaryHealthCheck(["a"]);
      const fleet = (all: number, errors: number) => [
        [pod("a", { answers: async () => ({ all, errors }) }), pod("b", { answers: async () => ({ all, errors: 0 }) })],
      ];
      await observe(fleet(100, errorsBefore), 0);
      assert.equal((await observe(fleet(200, errorsBefore + 50), 2_000)).kind, kind);
    }
  });

  it("hang if they are neither ready nor answer for some seconds", async () => {
    const observe = createCanaryHealthCheck(["a"]);
    const fleet = [[pod("a", { isReady: false }), pod("b")]];
    assert.deepEqual([(await observe(fleet, 0)).kind, (await observe(fleet, 4_000)).kind], ["unready", "failed"]);
  });
});
