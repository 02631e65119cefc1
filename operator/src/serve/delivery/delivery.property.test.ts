import assert from "node:assert/strict";
import fc from "fast-check";
import { damaged, fuzz } from "../../../../test/support/fuzz.ts";
import { failureReasons } from "../../modules/index.ts";
import { encodeAgentReport, parseAgentReport } from "./agent-protocol.ts";

describe("An agent's report", () => {
  it("is either rejected or has a version, known reasons and short messages", () => {
    const failure = { order: "a", reason: "NotFound", message: "x".repeat(800) } as const;
    const sound = encodeAgentReport({ nodeId: "pod", nodeCluster: "a/b", envoyVersion: "1.40", failures: [failure] });
    fuzz(
      fc.oneof(
        damaged(fc.constant(sound)),
        fc.json().map((text) => Buffer.from(text)),
      ),
      (bytes) => {
        const report = parseAgentReport(bytes);
        if (report === undefined) return;
        assert.match(report.envoyVersion, /^\d+\.\d+$/);
        for (const { reason, message } of report.failures)
          assert.ok(failureReasons.includes(reason) && message.length <= 700);
      },
    );
  });
});
