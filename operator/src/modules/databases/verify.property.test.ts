import assert from "node:assert/strict";
import fc from "fast-check";
import { fuzzSettings } from "../../../../test/support/fuzz.ts";
import { ModuleFault } from "../fault.ts";
import { asnDatabase, countryDatabase, encodeValue, pointerTo, type Value, writeDatabase } from "./testing/index.ts";
import { verifyDatabase } from "./verify.ts";

describe("verifyDatabase()", () => {
  const codes = { "192.0.2.0/24": "DE", "2001:db8::/32": "FR" };
  const good = countryDatabase(codes);
  const germany = { country: { iso_code: "DE" } };
  const beside = (record: Value) => writeDatabase({ "192.0.2.0/24": germany, "198.51.100.0/24": record });
  const withMetadata = (metadata: Record<string, Value>) => writeDatabase({ "192.0.2.0/24": germany }, { metadata });

  it("accepts records of each size, pointers, and records without a country", async () => {
    for (const bits of [24, 28, 32]) await verifyDatabase(countryDatabase(codes, bits), "country");
    await verifyDatabase(asnDatabase({ "192.0.2.0/24": 64_496 }), "asn");
    // The key `country` of the first record, and its value.
    await verifyDatabase(beside(Buffer.concat([Buffer.from([0xe1]), pointerTo(1), pointerTo(9)])), "country");
    await verifyDatabase(beside({ continent: { names: ["Europe"] } }), "country");
  });

  const second = encodeValue(germany).length;
  const broken: readonly (readonly [string, Buffer, RegExp])[] = [
    ["a page of HTML", Buffer.from("<html>Log in</html>"), /no metadata/],
    ["a file without its end", good.subarray(0, -5), /beyond its section/],
    ["a file without its start", good.subarray(600), /shorter than its metadata says/],
    ["a tree with a hole", Buffer.from(good).fill(0, 60, 120), /node 10 leads nowhere/],
    [
      "a database of another kind",
      asnDatabase({ "192.0.2.0/24": 1 }),
      /not a database of the kind country: none of its records/,
    ],
    ["a code that is no header", beside({ country: { iso_code: "\r\n" } }), /wrong country.iso_code/],
    ["a record that contains itself", beside({ again: pointerTo(second) }), /nested more than 32 deep/],
    ["a pointer out of the file", beside({ country: pointerTo(2_000) }), /beyond its section/],
    ["another version of the format", withMetadata({ binary_format_major_version: Buffer.from([0xa1, 3]) }), /major/],
    ["metadata of a type that Envoy rejects", withMetadata({ record_size: 24 }), /no valid record_size/],
  ];
  for (const [name, file, message] of broken)
    it(`rejects ${name}`, () => assert.rejects(verifyDatabase(file, "country"), message));

  it("accepts or rejects a file with any bytes changed, and throws nothing else", async () => {
    const changes = fc.array(fc.tuple(fc.nat(400), fc.nat(255)), { maxLength: 6 });
    const property = fc.asyncProperty(changes, async (all) => {
      const file = Buffer.from(good);
      for (const [fromEnd, byte] of all) file[file.length - 1 - fromEnd] = byte;
      await verifyDatabase(file, "country").catch((error: unknown) => assert.ok(error instanceof ModuleFault));
    });
    await fc.assert(property, fuzzSettings(300));
  });
});
