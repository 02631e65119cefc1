import assert from "node:assert/strict";
import { locationEdits } from "./redirect.ts";

describe("locationEdits()", () => {
  for (const [parts, expected] of [
    [{ query: "a=1" }, ["%RESP(location)%?a=1"]],
    [{ query: "a=1", fragment: "top" }, ["%RESP(location)%?a=1#top"]],
    [{ query: "" }, []],
  ] as const)
    it(`completes a redirect with ${JSON.stringify(parts)}`, () => {
      const edits = locationEdits({ kind: "redirect", status: 302, host: "example.com", ...parts });
      assert.deepEqual(
        edits.map(({ header }) => header?.value),
        expected,
      );
    });
});
