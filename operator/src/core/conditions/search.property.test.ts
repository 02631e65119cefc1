import assert from "node:assert/strict";
import fc from "fast-check";
import { fuzzSettings } from "../../../../test/support/fuzz.ts";
import { all, any, not, type RequestCondition, test } from "./condition.ts";
import { holdsForSample, type SampleRequest } from "./sample.ts";
import { findRequest } from "./search.ts";

const space = {
  defaults: new Map(Object.entries({ path: ["/"], client: ["203.0.113.1"] })),
  limitsOf: () => [],
  repeatsHeaders: true,
};

const tests = [
  ...["/a", "/a/b"].flatMap((path) => (["exact", "prefix", "segments"] as const).map((by) => test("path", by, path))),
  ...["/a+", "^/(a|b)*$", ".*b", "(?i)/A/.?", "/[^/]{2}", "/a$|/b/.*"].map((pattern) => test("path", "regex", pattern)),
  ...["10.0.0.0/8", "10.0.0.0/9", "10.128.0.0/9", "::/0"].map((range) => test("client", "range", range)),
  ...["1", "2"].map((value) => test("header x", "exact", value)),
  test("header x", "regex", "[12]"),
  test("header x", "present"),
];

const { condition } = fc.letrec<{ condition: RequestCondition }>((tie) => ({
  condition: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(...tests),
    tie("condition").map(not),
    fc.array(tie("condition"), { minLength: 2, maxLength: 3 }).map(all),
    fc.array(tie("condition"), { minLength: 2, maxLength: 3 }).map(any),
  ),
}));

const pathsOf = (length: number): readonly string[] =>
  length === 0 ? ["/"] : ["/", ...pathsOf(length - 1).flatMap((path) => ["a", "b", "/"].map((end) => path + end))];

const samples: readonly SampleRequest[] = pathsOf(3).flatMap((path) =>
  ["10.0.0.0", "10.255.255.255", "11.0.0.0", "::1"].flatMap((client) =>
    [[], ["1"], ["2"], ["3"], ["1", "2"]].map(
      (lines) => new Map(Object.entries({ path: [path], client: [client], "header x": lines })),
    ),
  ),
);

describe("the search for a request", () => {
  it("finds one that meets the condition, unless trying all short ones finds none either", () =>
    fc.assert(
      fc.property(fc.array(condition, { minLength: 2, maxLength: 4 }).map(all), (wanted) => {
        const found = findRequest(wanted, space);
        assert.ok(found ? holdsForSample(wanted, found) : !samples.some((sample) => holdsForSample(wanted, sample)));
      }),
      fuzzSettings(200),
    ));

  it("gives up on expressions whose automaton is too large", () => {
    const wanted = all([test("path", "regex", "/[ab]*a[ab]{16}"), not(test("path", "regex", "/(a|b)*a(a|b){16}"))]);
    assert.throws(() => findRequest(wanted, space), { name: "CannotSay" });
  });
});
