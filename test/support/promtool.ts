import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { needProgram } from "./needs.ts";

/** The remarks of `promtool check metrics` on style. Fails if it cannot parse the text, or if a series repeats. */
export function checkMetrics(text: string): readonly string[] {
  const { status, stderr, error } = spawnSync(needProgram("promtool"), ["check", "metrics"], {
    input: text,
    encoding: "utf8",
  });
  const hasRemarks = 3;
  assert.ok(status === 0 || status === hasRemarks, stderr || error?.message);
  const series = Map.groupBy(text.match(/^\w.*(?= \S+$)/gm) ?? [], String);
  assert.deepEqual(
    [...series.values()].filter(({ length }) => length > 1),
    [],
  );
  return stderr.split("\n").filter((line) => line !== "");
}
