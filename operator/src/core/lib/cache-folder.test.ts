import assert from "node:assert/strict";
import { userCacheFolder } from "./cache-folder.ts";

describe("userCacheFolder()", () => {
  it("uses GATEWRIGHT_CACHE, then an absolute XDG_CACHE_HOME, then the home folder", () => {
    assert.equal(userCacheFolder({ GATEWRIGHT_CACHE: "/a", XDG_CACHE_HOME: "/b", HOME: "/c" }), "/a");
    assert.equal(userCacheFolder({ XDG_CACHE_HOME: "/b", HOME: "/c" }), "/b/gatewright");
    assert.match(userCacheFolder({ XDG_CACHE_HOME: "b", HOME: "/c" }), /^\/c\/.*gatewright$/);
  });
});
