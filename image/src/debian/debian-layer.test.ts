import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readdir, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { needProgram } from "../../../test/support/needs.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { writeTar } from "../archive/tar.ts";
import { sha256 } from "../download.ts";
import { type Entry, file, withParentFolders } from "../entry.ts";
import { NoDebianError } from "../image-error.ts";
import { buildDebianSystem, type DebianOptions } from "./debian-layer.ts";
import { type Pin, readPins } from "./pins.ts";
import { parseAptCacheShow } from "./update-pins.ts";

/** A package as Debian has them, with members that are compressed differently. */
async function makeDeb(entries: readonly Entry[], compression: "gz" | "xz" = "gz"): Promise<Buffer> {
  const compress = (tar: Buffer) =>
    compression === "gz" ? gzipSync(tar) : spawnSync("xz", ["--stdout"], { input: tar }).stdout;
  const member = (name: string, content: Buffer) =>
    Buffer.concat(
      [
        Buffer.from(`${name.padEnd(16)}${"0".padEnd(12)}${"0".padEnd(12)}${"100644".padEnd(8)}`),
        Buffer.from(`${String(content.length).padEnd(10)}\`\n`),
        content,
        Buffer.alloc(content.length % 2, "\n"),
      ].flat(),
    );
  return Buffer.concat([
    Buffer.from("!<arch>\n"),
    member("debian-binary", Buffer.from("2.0\n")),
    member("control.tar.gz", gzipSync(await writeTar([file("control", "Package: it\n")]))),
    member(`data.tar.${compression}`, compress(await writeTar(withParentFolders(entries)))),
  ]);
}

const library = [
  file("usr/lib/x86_64-linux-gnu/libc.so.6", "library", 0o755),
  file("usr/lib/x86_64-linux-gnu/gconv/BIG5.so", "conversion"),
  file("usr/share/doc/libc6/copyright", "licence"),
  file("usr/share/doc/libc6/changelog.gz", "changes"),
  file("etc/ld.so.conf.d/x.conf", ""),
];
const authorities = [
  file("usr/share/ca-certificates/mozilla/B.crt", "B\n"),
  file("usr/share/ca-certificates/mozilla/A.crt", "A\n\n"),
  file("usr/sbin/update-ca-certificates", "script"),
];

describe("the Debian layer", () => {
  let work: string;
  let server: Server;
  let mirror: string;
  let asked: string[];
  const served = new Map<string, Buffer>();
  before(async () => {
    server = createServer((request, response) => {
      asked.push(request.url ?? "");
      const content = served.get(request.url ?? "");
      response.writeHead(content === undefined ? 404 : 200).end(content);
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const address = server.address();
    mirror = typeof address === "object" ? `http://127.0.0.1:${address?.port}` : "";
  });
  after(() => server.close());
  beforeEach(async () => {
    work = temporaryFolder("debian");
    asked = [];
    served.clear();
  });

  const pin = (name: string, deb: Buffer): Pin => {
    served.set(`/pool/${name}.deb`, deb);
    return { name, version: "1-2", archive: "debian", path: `pool/${name}.deb`, sha256: sha256(deb) };
  };
  const optionsOf = (pins: readonly Pin[]): DebianOptions => ({
    pins: { release: "trixie", packages: { amd64: pins, arm64: [] } },
    architecture: "amd64",
    downloads: work,
    mirrors: { debian: mirror, "debian-security": mirror },
    offline: false,
    env: {},
    report: () => undefined,
  });
  const entriesOf = async (pins: readonly Pin[], more: Partial<DebianOptions> = {}) =>
    (await buildDebianSystem({ ...optionsOf(pins), ...more })).entries;
  const pathsOf = (entries: readonly Entry[]) => entries.map(({ path: name }) => name);

  it("has libraries, licences, CA certificates and metadata for scanners", async () => {
    const entries = await entriesOf([
      pin("libc6", await makeDeb(library)),
      pin("ca-certificates", await makeDeb(authorities)),
    ]);
    const paths = pathsOf(entries);
    for (const name of [
      "usr/lib/x86_64-linux-gnu/libc.so.6",
      "usr/share/doc/libc6/copyright",
      "var/lib/dpkg/status.d/libc6",
      "etc/passwd",
      "lib64",
    ])
      assert.ok(paths.includes(name), name);
    for (const name of ["usr/lib/x86_64-linux-gnu/gconv/BIG5.so", "usr/sbin/update-ca-certificates"])
      assert.ok(!paths.includes(name), name);
    assert.ok(!paths.some((name) => name.endsWith("changelog.gz")));
    const bundle = entries.find(({ path: name }) => name === "etc/ssl/certs/ca-certificates.crt");
    assert.equal(bundle?.kind === "file" && Buffer.from(bundle.content).toString(), "A\nB\n");
  });

  it("may be compressed by xz", async () => {
    needProgram("xz");
    const entries = await entriesOf([pin("libc6", await makeDeb(library, "xz"))]);
    assert.ok(pathsOf(entries).includes("usr/lib/x86_64-linux-gnu/libc.so.6"));
  });

  it("is fetched once", async () => {
    const pins = [pin("libc6", await makeDeb(library))];
    await entriesOf(pins);
    await entriesOf(pins, { offline: true });
    assert.deepEqual(asked, ["/pool/libc6.deb"]);
    // Corrupted cache entries are fetched again.
    for (const name of await readdir(work)) await writeFile(path.join(work, name), "changed");
    await entriesOf(pins);
    assert.equal(asked.length, 2);
  });

  it("must match its pins", async () => {
    const pins = [pin("libc6", await makeDeb(library))];
    served.set("/pool/libc6.deb", await makeDeb(authorities));
    await assert.rejects(entriesOf(pins), /libc6 1-2 does not match its pin/);
    assert.deepEqual(await readdir(work), []);
  });

  it("takes the newest packages if a pinned one is gone, and lists these", async () => {
    const old = { ...pin("libc6", await makeDeb([])), version: "1-1", path: "pool/gone.deb" };
    const newest = [pin("libc6", await makeDeb(library))];
    const { packages, entries } = await buildDebianSystem(optionsOf([old]), async () => newest);
    assert.deepEqual(packages, newest);
    assert.ok(pathsOf(entries).includes("usr/lib/x86_64-linux-gnu/libc.so.6"));
  });

  it("gives way to a base image if a pinned package is gone, and Debian has signed no other", async () => {
    const pins = [pin("libc6", await makeDeb(library))];
    served.clear();
    served.set("/dists/trixie/Release", Buffer.from("Codename: trixie\n"));
    await assert.rejects(entriesOf(pins), (error: Error) => {
      assert.match(error.message, /^libc6 1-2 is not on http:\/\/127.* any more \(.+\)$/);
      return error instanceof NoDebianError;
    });
  });

  it("is not looked for elsewhere when the mirror cannot be reached, or nothing may be fetched", async () => {
    const pins = [pin("libc6", await makeDeb(library))];
    // Nothing listens there.
    const nowhere = { debian: "http://127.0.0.1:1/debian" };
    await assert.rejects(entriesOf(pins, { mirrors: nowhere }), /127\.0\.0\.1:1 cannot be reached: .*another mirror/s);
    await assert.rejects(entriesOf(pins, { offline: true }), /not in the cache, and --offline/);
  });
});

describe("the pins of Debian's packages", () => {
  it("are read from what apt shows", () => {
    const shown = [
      "Package: libc6\nVersion: 1\nFilename: pool/main/g/glibc/libc6_1_amd64.deb\nSHA256: aa\nDescription: x\n more: y",
      "Package: ca-certificates\nVersion: 2~d\nFilename: pool/updates/main/c/c_2_all.deb\nSHA256: bb",
      "",
    ].join("\n\n");
    assert.deepEqual(parseAptCacheShow(shown), [
      { name: "libc6", version: "1", archive: "debian", path: "pool/main/g/glibc/libc6_1_amd64.deb", sha256: "aa" },
      {
        name: "ca-certificates",
        version: "2~d",
        archive: "debian-security",
        path: "pool/updates/main/c/c_2_all.deb",
        sha256: "bb",
      },
    ]);
  });

  it("name a version and a hash of the same packages for each processor", async () => {
    const { packages } = await readPins();
    const names = packages.amd64.map(({ name }) => name);
    assert.deepEqual(
      packages.arm64.map(({ name }) => name),
      names,
    );
    for (const { version, path: file_, sha256: hash } of [...packages.amd64, ...packages.arm64]) {
      assert.match(hash, /^[0-9a-f]{64}$/);
      assert.ok(version !== "" && file_.startsWith("pool/"));
    }
  });
});
