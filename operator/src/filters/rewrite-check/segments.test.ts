import assert from "node:assert/strict";
import { mayCreateDotSegment } from "./segments.ts";

describe("mayCreateDotSegment", () => {
  for (const [pattern, replacement, expected] of [
    ["(?i)^/api(/|$)(.*)", "/$2", false],
    [String.raw`^/img/(\d+)/(.*)`, "/thumbs/$2/$1", false],
    ["^/v1(/.*)?$", "/v2$1", false],
    ["^/old.*", "/new.html", false],
    ["^/img(.*)", "/thumbs/$1", true],
    ["^/([^/]+)x", "/$1/a", true],
    ["^/a/(.*)", "/.$1", true],
    ["^/([^/]+)/(.*)", "/$1$2", true],
    ["^/a/(.*)|^/b(.*)", "/$2", true],
  ] as const)
    it(`is ${expected} for ${pattern} and ${replacement}`, () =>
      assert.equal(mayCreateDotSegment(`^.*?(?:${pattern}).*$`, replacement.replaceAll("$", "\\")), expected));
});
