import assert from "node:assert/strict";
import { literalPrefix, parseRegex } from "../../core/regex/index.ts";
import { keptSlashesPattern, patternIgnoringParameters } from "./path-parameters.ts";

const segments = ["a", "A", "b", "a.c", "a;b", "b;.c", "a;;", ";a"];
const longer = (paths: readonly string[]) => paths.flatMap((path) => segments.map((segment) => `${path}/${segment}`));
const paths = [longer([""]), longer(longer([""])), longer(longer(["/a", "/a;b", "/;a"]))].flat();
const asServlet = (path: string) => path.replaceAll(/;[^/]*/g, "").replaceAll(/\/+/g, "/");

function compile(pattern = "") {
  const regex = parseRegex(pattern);
  assert.ok(regex.kind === "regex", pattern);
  return regex.matches;
}

const patterns =
  String.raw`/a/b /a/? /a|/b/ ^/a(/|$).* .*\.c /[^/]+/b (?i)/[^a]/b (?i)/[a;]+ \/a\x2fb /a\057b\z /a\x{2F}\pL \Q/a.c\E/b
  /\S+c /a\Wb [[:graph:]]*b (/[ab]){2} (?P<n>/a)+ /a(\?.*)? /ab?/b /[]a/-]+`.split(/\s+/);

describe("a pattern that ignores path parameters", () => {
  for (const pattern of patterns)
    it(`matches what a servlet container reads as ${pattern}`, () => {
      const [original, converted] = [compile(pattern), compile(patternIgnoringParameters(pattern))];
      assert.ok(paths.map(asServlet).some(original));
      for (const path of paths) {
        const expected = original(asServlet(path));
        if (expected) assert.ok(asServlet(path).startsWith(literalPrefix(pattern)), path);
        // It may also match with the empty segment that remains of `/;a/`.
        if (expected || !path.includes("/;a/"))
          assert.deepEqual([converted(path), converted(`${path}?/b;.c`)], [expected, expected], path);
      }
    });
});

describe("a path with kept slashes", () => {
  const slashes = ["/", "//", "%2F", "%5c/", ";x%2f"];
  const add = (starts: readonly string[], ends: readonly string[]) => starts.flatMap((a) => ends.map((b) => a + b));
  const starts = add(["/", "//", "/%2F"], ["a", "b", "a.c"]);
  const kept = [starts, add(add(starts, slashes), ["", "b", "a.c", "b//b"])]
    .flat()
    .filter((path) => /%|\/\//.test(path));
  const decoded = (path: string) => asServlet(path.replaceAll(/%2f|%5c/gi, "/"));
  const prefixes = ["(?i)/a.*", "/a(/|$)(.*).*", "^/a(?:/.*)?$", String.raw`/\w+/.*`];

  for (const pattern of [
    ...patterns,
    ...prefixes,
    "/a/.+",
    String.raw`/a/\d*/b`,
    "/a/c?/b",
    "/[^/]+",
    String.raw`/a\.*`,
  ])
    it(`neither hides from ${pattern} nor passes for it`, () => {
      const [original, converted] = [compile(pattern), compile(patternIgnoringParameters(pattern))];
      const disguises = compile(keptSlashesPattern(pattern) ?? "none");
      for (const path of kept)
        if (original(decoded(path))) assert.ok(converted(path), path);
        else if (original(path) && !path.includes(";")) assert.ok(disguises(path), path);
    });

  it("is no disguise for a pattern that is a prefix", () => {
    for (const pattern of prefixes) assert.equal(keptSlashesPattern(pattern), undefined, pattern);
  });
});
