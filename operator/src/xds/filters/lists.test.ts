import assert from "node:assert/strict";
import { packFilterList, unpackFilterList } from "./lists.ts";

const filter = (name: string, value: Uint8Array) => ({ name, typedConfig: { typeUrl: "a/b", value } });

describe("a list with a large filter", () => {
  const bytes = new Uint8Array(100_000);

  it("is packed and unpacked once for all routes", () => {
    assert.equal(
      unpackFilterList(packFilterList([filter("deny", bytes)])),
      unpackFilterList(packFilterList([filter("deny", bytes)])),
    );
  });

  it("keeps each route's other filters", () => {
    for (const byte of [1, 2, 1]) {
      const [, own] = unpackFilterList(packFilterList([filter("deny", bytes), filter("own", Uint8Array.of(byte))]));
      assert.deepEqual(own?.typedConfig?.value, Uint8Array.of(byte));
    }
  });
});
