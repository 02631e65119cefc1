import assert from "node:assert/strict";
import { manifest, type Manifest } from "../../../../test/support/manifest.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import { createTranslation } from "../translate.ts";

const filter = (namespace: string, index: number, issuer = index): Manifest => {
  const metadata = { namespace, name: `f${index}`, creationTimestamp: new Date(index * 1_000).toISOString() };
  const provider = { name: "p", issuer: `https://id.example.com/${issuer}`, refreshInterval: "1s" };
  return manifest("HTTPFilter", metadata, { spec: { jwt: { providers: [provider] } } });
};

describe("the providers of a namespace", () => {
  function crowded() {
    const world = createWorld(createTranslation);
    world.apply([
      ...Array.from({ length: 101 }, (_, index) => filter("a", index)),
      filter("a", 101, 0),
      filter("b", 200),
    ]);
    return world;
  }

  it("are at most 100: a newer filter closes, unless it adds none", () => {
    const { filters, providerOrders, remove } = crowded();
    assert.deepEqual(
      [...filters.keys()].filter((key) => filters.get(key)?.kind !== "valid"),
      ["a/f100"],
    );
    assert.match(JSON.stringify(filters.get("a/f100")), /spec.jwt.providers\[0\].*namespace a may have 100 identity/);
    assert.equal(new Set(providerOrders.get("a")?.map(({ id }) => id)).size, 100);
    remove("HTTPFilter a/f7");
    assert.equal(filters.get("a/f100")?.kind, "valid");
  });

  it("share four fetches a second, which slows no other namespace", () => {
    const { providerOrders } = crowded();
    const pauses = (namespace: string) =>
      providerOrders.get(namespace)?.map(({ refreshMs, minPauseMs }) => `${refreshMs} ${minPauseMs}`);
    assert.deepEqual([...new Set(pauses("a")), pauses("b")], ["25000 25000", ["1000 250"]]);
  });
});
