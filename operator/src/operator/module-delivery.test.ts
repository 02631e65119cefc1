import assert from "node:assert/strict";
import type { EnvoyReport } from "../serve/delivery/index.ts";
import { withEnvoyReports } from "./module-delivery.ts";
import { decodeRejections, encodeRejections } from "./rejection-document.ts";

describe("withEnvoyReports()", () => {
  it("carries Envoy versions and processors, agents' failures and withdrawn modules to other replicas, until the replica ends", () => {
    const failure = { order: "1", reason: "FetchFailed", message: "down", keepsPrevious: true } as const;
    const reports: EnvoyReport[] = [
      { proxy: "a/b", envoyVersion: "1.40" },
      { proxy: "a/b", envoyVersion: "1.40", architecture: "arm64" },
      { proxy: "a/b", envoyVersion: "1.41", architecture: "arm64", failure },
    ];
    const refusals = [{ of: "cluster", key: "c", content: "1", message: "no" }] as const;
    const withdrawal = { edit: "1", reason: "Crashed", message: "SIGSEGV", revisions: ["a"] } as const;
    const adopted: unknown[] = [];
    const adopt = (_: string, entries: unknown) => void adopted.push(entries);
    const shared = withEnvoyReports(
      { refusals: () => refusals, adopt, inherit: () => undefined },
      { reports: () => reports, adopt, trials: { withdrawals: () => [{ ...withdrawal, requester: "" }], adopt } },
    );
    const reading = decodeRejections(encodeRejections(shared.refusals()));
    assert.ok(reading.kind === "refusals");
    shared.adopt("other", reading.refusals);
    shared.inherit("other");
    assert.deepEqual(adopted, [refusals, reports, [withdrawal], [], []]);
  });
});
