import assert from "node:assert/strict";
import type { GRPCMethodMatch } from "@gatewright/crd-types/gateway/v1";
import { parseRegex } from "../../../core/regex/index.ts";
import { translateGrpcMethod } from "./grpc.ts";
import { createRuleReport } from "../report.ts";
import { describeProblem } from "../../problem.ts";

function translate(match: GRPCMethodMatch) {
  const report = createRuleReport(0);
  const path = translateGrpcMethod(match, "matches[0].method", report);
  return { path, problems: report.invalid.map(describeProblem) };
}

/** Whether an expression matches the path of a method. */
function takes(match: GRPCMethodMatch, path: string): boolean {
  const { path: translated } = translate({ type: "RegularExpression", ...match });
  const regex = parseRegex(translated?.value ?? "");
  return regex.kind === "regex" && regex.matches(path);
}

describe("translateGrpcMethod()", () => {
  it("translates exact names", () => {
    assert.deepEqual(translate({ service: "a.B", method: "C" }).path, { kind: "exact", value: "/a.B/C" });
    assert.deepEqual(translate({ service: "a.B" }).path, { kind: "prefix", value: "/a.B" });
    assert.deepEqual(translate({ method: "C" }).path, { kind: "regex", value: "/[^/]+/C" });
    assert.deepEqual(translate({}).path, { kind: "prefix", value: "/" });
  });

  it("applies each expression to its own part of the path", () => {
    assert.ok(takes({ service: "a|b", method: "Say|Tell" }, "/b/Tell"));
    assert.ok(!takes({ service: "a|b", method: "Say|Tell" }, "/a"));
    assert.ok(takes({ service: "^a$", method: "^Say.*$" }, "/a/SayHello"));
    assert.ok(takes({ service: "(?i)a", method: "Say" }, "/A/Say"));
    assert.ok(!takes({ service: "(?i)a", method: "Say" }, "/A/say"));
    assert.ok(takes({ service: "(?P<n>a)", method: "(?P<n>Say)" }, "/a/Say"));
    assert.ok(takes({ service: "", method: "Say" }, "/any/Say"));
  });

  for (const [field, text] of [
    ["method", "Say)|(?:/other.X/Y"],
    ["service", "a)|(?:b"],
    ["service", "[a"],
    ["method", "(?=a)"],
  ] as const)
    it(`refuses the ${field} ${text} by its own field`, () => {
      const { path, problems } = translate({ type: "RegularExpression", service: "a", method: "b", [field]: text });
      assert.equal(path, undefined);
      assert.equal(problems.length, 1);
      assert.match(
        problems[0] ?? "",
        new RegExp(String.raw`^spec\.rules\[0\]\.matches\[0\]\.method\.${field}: RE2 rejects`),
      );
    });

  it("rejects invalid names", () =>
    assert.deepEqual(translate({ service: "a/b", method: "c d" }).problems, [
      'spec.rules[0].matches[0].method.service: "a/b" is not a valid service name',
      'spec.rules[0].matches[0].method.method: "c d" is not a valid method name',
    ]));
});
