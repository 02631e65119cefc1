import assert from "node:assert/strict";
import { silentLogger } from "../../core/lib/index.ts";
import { createLapses } from "./lapses.ts";

const open = { address: "10.96.0.1", port: 80, others: undefined, pods: undefined, isFiltered: true, isClosed: false };

function setUp() {
  const clock = { ms: 0 };
  const logged: object[] = [];
  const lapses = createLapses({ ...silentLogger, error: (fields: object) => void logged.push(fields) }, () => clock.ms);
  return { clock, logged, lapses, count: () => Number(/^\w+ (\d+)$/m.exec(lapses.metrics())?.[1]) };
}

describe("createLapses()", () => {
  it("logs, counts and shows for a while that captures have expired before their renewal", () => {
    const { clock, logged, lapses, count } = setUp();
    for (clock.ms of [0, 299_000]) lapses.onWritten(clock.ms, [open]);
    assert.deepEqual([lapses.problem(), count()], [undefined, 0]);
    clock.ms += 310_000;
    lapses.onWritten(clock.ms, [open]);
    const reason = "captures expired, since they were not renewed for 310 s";
    assert.deepEqual([lapses.problem(), count(), logged], [reason, 1, [{ reason }]]);
    clock.ms += 30_000;
    assert.deepEqual([lapses.problem(), count()], [undefined, 1]);
  });

  it("notices that while no write succeeds", () => {
    const { clock, lapses, count } = setUp();
    lapses.onWritten(0, [open]);
    clock.ms = 300_000;
    assert.deepEqual([count(), count()], [1, 1]);
  });

  it("logs and counts a release of captures whose first write has not ended", () => {
    const { logged, lapses, count } = setUp();
    lapses.onWritten(0, []);
    lapses.onRelease("Envoy has exited", [open]);
    for (const captures of [[open], []]) lapses.onWritten(0, captures);
    assert.deepEqual([count(), logged], [1, [{ reason: "Envoy has exited" }]]);
  });

  it("counts a release of expired captures only if they were renewed in between", () => {
    const { clock, lapses, count } = setUp();
    lapses.onWritten(0, [open]);
    clock.ms = 300_000;
    assert.equal(count(), 1);
    lapses.onRelease("Envoy has exited", [open]);
    assert.equal(count(), 1);
    lapses.onWritten(clock.ms, [open]);
    lapses.onRelease("Envoy has exited", [open]);
    assert.equal(count(), 2);
  });

  it("finds no lapse in a mesh that fails closed", () => {
    const { clock, lapses, count } = setUp();
    lapses.onWritten(0, [{ ...open, isClosed: true }]);
    clock.ms = 900_000;
    lapses.onRelease("Envoy has exited", [{ ...open, isClosed: true }]);
    assert.deepEqual([lapses.problem(), count()], [undefined, 0]);
  });
});
