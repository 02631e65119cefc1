import assert from "node:assert/strict";
import { literalPrefix, parseRegex } from "../../core/lib/index.ts";
import { ignoringParameters } from "./path-parameters.ts";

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
      const [original, converted] = [compile(pattern), compile(ignoringParameters(pattern))];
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
