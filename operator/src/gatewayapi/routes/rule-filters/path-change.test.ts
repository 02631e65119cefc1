import assert from "node:assert/strict";
import type { HTTPPathModifier, HTTPRouteMatch } from "@gatewright/crd-types/gateway/v1";
import { translatePathChange } from "./path-change.ts";
import { translateRedirect } from "./redirect.ts";
import { createRuleReport } from "../report.ts";
import { describeProblem } from "../../problem.ts";

const prefixMatch: readonly HTTPRouteMatch[] = [{ path: { type: "PathPrefix", value: "/foo" } }];

function translate(modifier: HTTPPathModifier, matches = prefixMatch) {
  const report = createRuleReport(0);
  const translated = translatePathChange(modifier, matches, "path", report);
  return { translated, problems: report.invalid.map(describeProblem) };
}

const prefix = (replacePrefixMatch: string): HTTPPathModifier => ({ type: "ReplacePrefixMatch", replacePrefixMatch });
const full = (replaceFullPath: string): HTTPPathModifier => ({ type: "ReplaceFullPath", replaceFullPath });

describe("translateRedirect()", () => {
  it("encodes every character that a URL cannot have, and keeps escapes", () => {
    const [text, encoded] = [String.raw`"<>\^{|}%zz%2f%`, "%22%3C%3E%5C%5E%7B%7C%7D%25zz%2f%25"];
    const { path, query, fragment } = translateRedirect(
      { path: full(`/${text}?a[]=${text}#${text}#?`) },
      [],
      "redirect",
      createRuleReport(0),
    );
    assert.deepEqual(
      [path, query, fragment],
      [{ kind: "fullPath", value: `/${encoded}` }, `a[]=${encoded}`, `${encoded}%23?`],
    );
  });
});

describe("translatePathChange()", () => {
  for (const [stated, value] of [
    ["/xyz", "/xyz"],
    ["/xyz/", "/xyz"],
    ["/xyz//", "/xyz"],
    ["/", "/"],
    ["", "/"],
  ] as const)
    it(`replaces a prefix by ${JSON.stringify(stated)}`, () =>
      assert.deepEqual(translate(prefix(stated)), { translated: { kind: "prefix", value }, problems: [] }));

  for (const [stated, value] of [
    ["/xyz/", "/xyz/"],
    ["/a b/ü%20", "/a%20b/%C3%BC%20"],
    ["", "/"],
  ] as const)
    it(`replaces all of a path by ${JSON.stringify(stated)}`, () =>
      assert.deepEqual(translate(full(stated), []), { translated: { kind: "fullPath", value }, problems: [] }));

  for (const [title, matches] of [
    ["the default match", [{}]],
    ["a path without type", [{ path: { value: "/foo" } }]],
  ] as const)
    it(`counts ${title} as a prefix`, () => assert.deepEqual(translate(prefix("/x"), matches).problems, []));

  const refused: readonly (readonly [string, HTTPPathModifier, readonly HTTPRouteMatch[], RegExp])[] = [
    ["a prefix of an exact path", prefix("/x"), [{ path: { type: "Exact", value: "/a" } }], /exactly one match/],
    [
      "a prefix of a regular expression",
      prefix("/x"),
      [{ path: { type: "RegularExpression", value: "/a" } }],
      /PathPrefix/,
    ],
    ["a prefix of two matches", prefix("/x"), [...prefixMatch, ...prefixMatch], /exactly one match/],
    ["a relative path", full("x"), prefixMatch, /"x" is not an absolute path/],
    ["a relative prefix", prefix("x"), prefixMatch, /"x" is not an absolute path/],
    ["a query", full("/x?y=1"), prefixMatch, /only a redirect can have a query/],
    ["a fragment", full("/x#y"), prefixMatch, /only a redirect can have a query/],
    ["a line feed", full("/x\ny"), prefixMatch, /has a control character/],
    ["a full path that is missing", { type: "ReplaceFullPath" }, prefixMatch, /needs replaceFullPath/],
    ["a prefix that is missing", { type: "ReplacePrefixMatch" }, prefixMatch, /needs replacePrefixMatch/],
    ["both", { ...full("/a"), replacePrefixMatch: "/b" }, prefixMatch, /needs replaceFullPath and no other field/],
    ["both, the other way", { ...prefix("/a"), replaceFullPath: "/b" }, prefixMatch, /no other field/],
    ["an unknown type", JSON.parse('{"type":"Regex"}'), prefixMatch, /type: "Regex" is not supported/],
  ];
  for (const [title, modifier, matches, message] of refused)
    it(`refuses ${title}`, () => {
      const { translated, problems } = translate(modifier, matches);
      assert.equal(translated, undefined);
      assert.equal(problems.length, 1);
      assert.match(problems[0] ?? "", message);
    });
});
