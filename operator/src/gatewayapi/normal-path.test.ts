import assert from "node:assert/strict";
import { normalPath, normalPathRegex } from "./normal-path.ts";

describe("normalPath()", () => {
  for (const [stated, normal] of [
    ["/%7Eanna", "/~anna"],
    ["/%61%2D%5f%2E", "/a-_."],
    ["/caf%c3%a9", "/caf%C3%A9"],
    ["/a%20b%21", "/a%20b%21"],
    ["/a!b", "/a!b"],
    ["/%257E", "/%257E"],
  ] as const)
    it(`makes ${normal} of ${stated}`, () => assert.equal(normalPath(stated), normal));
});

describe("normalPathRegex()", () => {
  for (const [stated, normal] of [
    ["/%7E[a-z]+", "/~[a-z]+"],
    ["/v1%2E0", String.raw`/v1\.0`],
    ["/caf%c3%a9", "/caf%(?i:C3)%(?i:A9)"],
    ["/a%20b", "/a%20b"],
    ["/%7E+", "/%7E+"],
  ] as const)
    it(`makes ${normal} of ${stated}`, () => assert.equal(normalPathRegex(stated), normal));
});
