import assert from "node:assert/strict";
import { posix } from "node:path";
import fc from "fast-check";
import { fuzzSettings } from "../../../../test/support/fuzz.ts";
import { matchesRegex } from "../../core/replay/index.ts";
import { dotSegmentPathPattern, otherMethodsPattern } from "./exceptions.ts";

const decoded = (path: string): string =>
  path.replaceAll(/%([0-9a-f]{2})/gi, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 16)));

/** The path as servers read it that decode it up to four times, and may cut its parameters and query each time. */
function readingsOf(path: string, rounds = 4): readonly string[] {
  const forms = [...new Set([path, path.replaceAll(/;[^/]*/g, ""), path.replace(/[?#].*/, "")])];
  const own = forms.map((each) => posix.normalize(each.replaceAll("\\", "/")));
  return rounds === 0 ? own : [...own, ...forms.flatMap((each) => readingsOf(decoded(each), rounds - 1))];
}

const pieces = String.raw`.. . / \ ; a %25 2e 2f %2e %252E %2f %5c %3b %23 %2532 %2565 5c 25`.split(" ");

describe("the patterns of exceptions", () => {
  it("find each path that some reading takes out of its prefix", () =>
    fc.assert(
      fc.property(fc.array(fc.constantFrom(...pieces), { maxLength: 7 }), (rest) => {
        const path = `/dav/${rest.join("")}`;
        if (readingsOf(path).some((each) => !each.startsWith("/dav")))
          assert.ok(matchesRegex(dotSegmentPathPattern, path));
      }),
      fuzzSettings(1_000),
    ));

  it("spare the names of files", () => {
    for (const name of ["Invoice%20%2312.pdf", "50%25.png", "a%252Fb", ".git/a..b", "a;b//c", "a?b=/../"])
      assert.ok(!matchesRegex(dotSegmentPathPattern, `/dav/${name}`), name);
  });

  it("match all other methods", () => {
    const others = ["GE", "GETS", "P", "PURGE", "POST,PUT"];
    const pattern = otherMethodsPattern(["GET", "POST", "PATCH"]);
    assert.deepEqual(
      ["", "get", "POST", "PATCH", ...others].filter((each) => matchesRegex(pattern, each)),
      others,
    );
  });
});
