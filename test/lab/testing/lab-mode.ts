// Which of the tests that need a lab run. The others are reported as skipped.
import type { AsyncFunc, Suite } from "mocha";

/** `GATEWRIGHT_LAB=1` runs them all, `auto` those of the gate, and any other value none. */
export const labMode = ({ "1": "all", auto: "gate" } as const)[process.env["GATEWRIGHT_LAB"] ?? ""] ?? "none";

/** A suite that needs a lab. The runner finds such files by this name, and gives most of them a process of their own. */
export function describeInLab(title: string, body: (this: Suite) => void): void {
  (labMode === "none" ? describe.skip : describe)(title, body);
}

/** For tests and suites that take too long for the gate, or need programs that it does not build. `npm run test:cluster` runs them. */
export const slow = {
  it: (title: string, body: AsyncFunc): void => void (labMode === "all" ? it : it.skip)(title, body),
  describe: (title: string, body: (this: Suite) => void): void =>
    void (labMode === "all" ? describe : describe.skip)(title, body),
};
