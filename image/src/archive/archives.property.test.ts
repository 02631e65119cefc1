// Whatever is in an archive, it is read or refused.
import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { damaged, fuzzSettings } from "../../../test/support/fuzz.ts";
import { type Entry, file, folder, link } from "../entry.ts";
import { ImageError } from "../image-error.ts";
import { readDeb } from "./deb.ts";
import { readTar, writeTar } from "./tar.ts";

const path = fc.oneof(
  fc.constantFrom("control", "a/b", "a/../b", "..", ".", "/", "a//b", "ümläut", "long/".repeat(30)),
  fc.string({ minLength: 1 }),
);
const entry: fc.Arbitrary<Entry> = fc.oneof(
  fc.tuple(path, fc.uint8Array({ maxLength: 700 })).map(([name, content]) => file(name, content)),
  path.map((name) => folder(name)),
  fc.tuple(path, path).map(([name, target]) => link(name, target)),
);
// Writing is asynchronous and arbitraries are not, so the archives are drawn beforehand.
const samples = fc.sample(fc.array(entry, { maxLength: 5 }), { ...fuzzSettings(200), numRuns: 200 });
const tar = fc.constantFrom(...(await Promise.all(samples.map(writeTar))));

function member(name: string, content: Uint8Array): Buffer {
  const header = Buffer.alloc(60, " ");
  header.write(name, 0);
  header.write(String(content.length), 48);
  header.write("`\n", 58);
  return Buffer.concat([header, content, Buffer.alloc(content.length % 2)]);
}
const deb = fc.tuple(tar, tar, fc.constantFrom("", ".gz")).map(([control, data, ending]) => {
  const pack = (bytes: Buffer) => (ending === ".gz" ? gzipSync(bytes) : bytes);
  return Buffer.concat([
    Buffer.from("!<arch>\n"),
    member(`control.tar${ending}`, pack(control)),
    member(`data.tar${ending}`, pack(data)),
  ]);
});

function readsOrRefuses(archives: fc.Arbitrary<Buffer>, read: (bytes: Uint8Array) => Promise<readonly Entry[]>) {
  const property = fc.asyncProperty(fc.oneof(archives, damaged(archives)), async (bytes) => {
    const entries = await read(bytes).catch((error: unknown) => {
      assert.ok(error instanceof ImageError, String(error));
      return [];
    });
    for (const { path: name } of entries) assert.ok(!name.startsWith("/") && !name.split("/").includes(".."), name);
  });
  return fc.assert(property, fuzzSettings(200));
}

describe("arbitrary archives", function () {
  this.timeout(60_000);
  it("of tar are read or refused", () => readsOrRefuses(tar, readTar));

  it("of Debian are read or refused", () => readsOrRefuses(deb, async (bytes) => (await readDeb(bytes)).entries));
});
