import assert from "node:assert/strict";
import fc from "fast-check";
import { fuzz } from "../../../test/support/fuzz.ts";
import { makeSigningKey } from "../../../test/support/key-provider.ts";
import { parseDiscovery, parseKeySet, parseSavedProvider } from "./documents.ts";

describe("the documents of a provider", () => {
  const { jwk } = makeSigningKey("good");
  const parse = (...keys: unknown[]) => parseKeySet(JSON.stringify({ keys }));

  it("lose the keys that are private, shared, for encryption or unknown to Envoy", () => {
    const others = [{ d: "AA" }, { use: "enc" }, { alg: "RS256" }, { crv: "secp256k1" }, { x: "AA" }, { kty: "oct" }];
    assert.deepEqual(parse(...others.map((other) => ({ ...jwk, kid: "other", ...other })), jwk, 1), parse(jwk));
    assert.equal(parse(jwk).kind, "keys");
  });

  it("open with more keys than a fetch accepts, if they were saved", () => {
    const keys = JSON.stringify({ keys: Array.from({ length: 101 }, (_, index) => ({ ...jwk, kid: `k${index}` })) });
    assert.match(parseSavedProvider(JSON.stringify({ provider: { keys }, atMs: 1 }))?.provider.keys ?? "", /"k100"/);
  });

  it("may have any value in any field, and saved keys read back unchanged", () => {
    const names = [...Object.keys(jwk), "issuer", "jwks_uri", "token_endpoint", "provider", "atMs"];
    fuzz(fc.dictionary(fc.constantFrom(...names), fc.jsonValue(), { maxKeys: 3 }), (fields) => {
      parseDiscovery(JSON.stringify({ issuer: "i", ...fields }), "i");
      parseSavedProvider(JSON.stringify(fields));
      const set = parse({ ...jwk, ...fields });
      if (set.kind === "invalid") return;
      const fetched = { provider: { keys: set.keys }, atMs: 1 };
      assert.deepEqual(parseSavedProvider(JSON.stringify(fetched)), fetched);
    });
  });
});
