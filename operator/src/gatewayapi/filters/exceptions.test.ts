import assert from "node:assert/strict";
import { translateExceptions } from "./exceptions.ts";

describe("the exceptions of a filter", () => {
  it("are marked as public paths if they come from oidc.publicPaths, and not from except", () => {
    const oidc = { issuer: "https://id.example", clientID: "shop", publicPaths: [{ value: "/open" }] };
    assert.deepEqual(translateExceptions({ except: [{ path: { value: "/health" } }], oidc }), [
      { path: { kind: "prefix", value: "/health" } },
      { path: { kind: "prefix", value: "/open" }, isPublicPath: true },
    ]);
  });
});
