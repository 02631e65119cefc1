import assert from "node:assert/strict";
import type { ListWatchOptions, RawObject } from "../kubernetes/index.ts";
import { createFakeApiServer, createManualTime } from "../kubernetes/testing/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import { createOtherOperators } from "./other-operators.ts";

function begin() {
  const time = createManualTime();
  let watch: ListWatchOptions | undefined;
  const others = createOtherOperators({
    api: createFakeApiServer(),
    namespace: "ours",
    controllerName: "example.com/ours",
    logger: silentLogger,
    clock: time,
    monotonicMs: time.now,
    watch: (options) => {
      watch = options;
      return { state: () => ({ isListed: true, objects: 0, lists: 1, watches: 1 }), close: () => undefined };
    },
  });
  const told: boolean[] = [];
  others.onChange(() => told.push(others.isFirst()));
  let renewals = 0;
  /** `age` orders the Leases. */
  const renew = (namespace: string, age: number, holderIdentity = "pod") =>
    watch?.onEvents([
      {
        kind: "present",
        key: `${namespace}/gatewright`,
        object: {
          metadata: {
            name: "gatewright",
            namespace,
            creationTimestamp: `2026-01-01T00:00:0${age}Z`,
            annotations: { "gatewright.dev/controller": `example.com/${namespace}` },
          },
          spec: { holderIdentity, renewTime: String(renewals++) },
        } as unknown as RawObject,
      },
    ]);
  return { time, others, told, renew };
}

describe("createOtherOperators()", () => {
  it("finds none if the operator is alone", () => {
    const { others, renew } = begin();
    assert.ok(others.isFirst());
    renew("ours", 5);
    assert.deepEqual([others.isFirst(), others.isHome("ours"), others.isHome("theirs")], [true, false, false]);
  });

  it("keeps the first operator first when others start", () => {
    const { others, told, renew } = begin();
    renew("ours", 1);
    renew("theirs", 2);
    assert.deepEqual([others.isFirst(), others.isHome("theirs"), others.namesake()], [true, true, undefined]);
    assert.deepEqual(told.at(-1), true);
  });

  it("makes another operator first after a minute without renewals, but not when replicas change", async () => {
    const { time, others, told, renew } = begin();
    renew("theirs", 1);
    renew("ours", 2);
    await time.advance(50_000);
    renew("theirs", 1, "");
    await time.advance(50_000);
    assert.equal(others.isFirst(), false);
    renew("theirs", 1, "another-pod");
    await time.advance(50_000);
    assert.equal(others.isFirst(), false);
    await time.advance(70_000);
    assert.deepEqual([others.isFirst(), told.at(-1), others.isHome("theirs")], [true, true, true]);
    others.close();
  });
});
