import assert from "node:assert/strict";
import type { ReportEntry } from "../../../operator/src/migrate/import/report/report.ts";
import { judge } from "./judge.ts";

describe("judge()", () => {
  const policy = "BackendTrafficPolicy shop/limits";
  const served = { status: "200", backend: "app" };
  const refused = (status: string) => ({ status, backend: "none" });
  const note = (topic: string, more: Partial<ReportEntry> = {}): ReportEntry => ({
    object: policy,
    topic,
    verdict: "differs",
    message: "it differs",
    hosts: [],
    ...more,
  });
  const kindOf = (theirs: Record<string, string>, ours: Record<string, string>, entry: ReportEntry) =>
    judge(theirs, ours, [policy], [entry]).kind;

  it("accepts a note only from an object of the request, and about a field with that effect", () => {
    const limit = "rateLimit.global.rules[].shared";
    assert.equal(kindOf(served, served, note(limit)), "same");
    assert.equal(kindOf(served, refused("429"), note(limit)), "named");
    assert.equal(kindOf(served, refused("429"), note(limit, { object: "BackendTrafficPolicy shop/other" })), "unnamed");
    assert.equal(kindOf(served, refused("429"), note(limit, { verdict: "same" })), "unnamed");
    assert.equal(kindOf(served, refused("429"), note("retry")), "unnamed");
  });

  it("lets a blocked field explain only its refusals", () => {
    assert.equal(kindOf(served, refused("403"), note("jwt", { verdict: "blocked" })), "named");
    assert.equal(kindOf(served, refused("500"), note("jwt", { verdict: "blocked" })), "unnamed");
  });

  it("needs each header that differs to be named", () => {
    const entry = note("headers", { message: "Envoy removes X-Forwarded-* headers" });
    const theirs = { ...served, "request x-forwarded-host": "a" };
    assert.equal(kindOf(theirs, served, entry), "named");
    assert.equal(kindOf({ ...theirs, "response vary": "origin" }, served, entry), "unnamed");
  });

  it("accepts no note for a lost guard", () => {
    const notes = ["jwt.providers[].issuer", "extAuth.recomputeRoute", "rateLimit"].map((topic) => note(topic));
    const { kind, isMoreOpen } = judge({ ...refused("403"), body: "429" }, served, [policy], notes);
    assert.deepEqual({ kind, isMoreOpen }, { kind: "unnamed", isMoreOpen: true });
  });
});
