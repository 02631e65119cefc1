import assert from "node:assert/strict";
import { open, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import fc from "fast-check";
import { fuzz, fuzzSettings, textOf } from "../../../test/support/fuzz.ts";
import { buildModule } from "../../../test/support/native-module.ts";
import { packLayer } from "../../../test/support/push-image.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { readSharedLibrary } from "./elf/elf-file.ts";
import { ModuleFault } from "./fault.ts";
import { parseChallenge } from "./oci/authorization.ts";
import { parseImageReference } from "./oci/reference.ts";
import { UnpackBudget } from "./unpack/budget.ts";
import { unpackFile } from "./unpack/unpack.ts";
import { parseEnvoyVersion } from "./version/index.ts";

/** Only our own errors are acceptable. */
const refusal = (error: unknown): void => assert.ok(error instanceof ModuleFault, String(error));

describe("A module's content", () => {
  const folder = temporaryFolder("modules");

  /** Good content with some bytes changed, and cut off somewhere. */
  async function damage(good: Buffer, spots: fc.Arbitrary<number>, read: (path: string) => Promise<unknown>) {
    const changes = fc.array(fc.tuple(spots, fc.nat(255)), { maxLength: 6 });
    const property = fc.asyncProperty(changes, fc.option(fc.nat(good.length)), async (bytes, end) => {
      const bad = Buffer.from(good.subarray(0, end ?? good.length));
      for (const [at, value] of bytes) if (at < bad.length) bad[at] = value;
      const path = join(folder, "damaged");
      await writeFile(path, bad);
      await read(path).catch(refusal);
    });
    await fc.assert(property, fuzzSettings(200));
  }

  it("may be any shared library", async () => {
    const { bytes } = await buildModule();
    // Headers, symbols and hashes come first.
    const spots = fc.oneof(fc.nat(1_000), fc.nat(bytes.length - 1));
    await damage(bytes, spots, async (path) => {
      const file = await open(path);
      try {
        await readSharedLibrary(file);
      } finally {
        await file.close();
      }
    });
  });

  it("may be any archive", async () => {
    const archive = await packLayer({ "lib/a.so": "x".repeat(2_000), "b.so": "->a", "manifest.yaml": "a: b" });
    const taker = {
      wants: () => true,
      take: async ({ bytes }: { readonly bytes: AsyncIterable<Uint8Array> }) => {
        for await (const _ of bytes);
      },
    };
    for (const form of [archive, gzipSync(archive)])
      await damage(form, fc.nat(form.length - 1), (path) => unpackFile(path, taker, new UnpackBudget(100_000)));
  });

  it("may be any text", () => {
    fuzz(textOf("Bearer", "Basic", " ", ",", "=", '"', "\\", "realm", "https://a/b", "scope"), parseChallenge);
    fuzz(textOf("1", ".", "40", "v", "-", "+"), parseEnvoyVersion);
    fuzz(textOf("a", "/", ":", "@", "sha256:", "localhost", "5000", "__", "..", "[::1]", "0".repeat(64)), (text) => {
      try {
        parseImageReference(text);
      } catch (error) {
        refusal(error);
      }
    });
  });
});
