import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFile, readlink, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { type Entry, file, folder, link, withParentFolders } from "../entry.ts";
import { ImageError } from "../image-error.ts";
import { readTar, writeTar } from "./tar.ts";

const long = `${"folder-of-a-long-name/".repeat(9)}file`;
const entries: readonly Entry[] = [
  folder("a", 0o755),
  file("a/empty", ""),
  file("a/program", "x".repeat(513), 0o755),
  link("a/to-program", "program"),
  link("b", `/${long}`),
  file(long, "deep"),
  folder("tmp", 0o1777),
  file("ümläut", "of another alphabet"),
];
const plain = (all: readonly Entry[]) =>
  all.map((entry) => (entry.kind === "file" ? { ...entry, content: Buffer.from(entry.content).toString() } : entry));

describe("tar archives", () => {
  let work: string;
  beforeEach(async () => (work = temporaryFolder("tar")));
  const tar = (...args: readonly string[]) => {
    const { status, stderr } = spawnSync("tar", args, { cwd: work, encoding: "utf8" });
    assert.equal(status, 0, stderr);
  };

  it("are read as they were written", async () => {
    assert.deepEqual(plain(await readTar(await writeTar(entries))), plain(entries));
  });

  it("are readable by other tools", async () => {
    await writeFile(path.join(work, "it.tar"), await writeTar(withParentFolders(entries)));
    tar("-xpf", "it.tar");
    assert.equal(await readFile(path.join(work, long), "utf8"), "deep");
    assert.equal(await readlink(path.join(work, "b")), `/${long}`);
    assert.equal(await readFile(path.join(work, "ümläut"), "utf8"), "of another alphabet");
    const { mode, size, mtimeMs } = await stat(path.join(work, "a", "program"));
    assert.deepEqual([mode & 0o7777, size, mtimeMs], [0o755, 513, 0]);
    assert.equal((await stat(path.join(work, "tmp"))).mode & 0o7777, 0o1777);
  });

  it("from other tools are readable, with long names and hard links", async () => {
    await writeFile(path.join(work, "it.tar"), await writeTar(withParentFolders(entries)));
    tar("-xpf", "it.tar");
    spawnSync("ln", ["a/program", "z-second"], { cwd: work });
    // The tar of a Mac has another name for GNU's format.
    const isBsd = spawnSync("tar", ["--version"], { encoding: "utf8" }).stdout.startsWith("bsdtar");
    for (const format of [isBsd ? "gnutar" : "gnu", "pax"]) {
      tar(`--format=${format}`, "-cf", "other.tar", "./a", "./tmp", `./${long}`, "./b", "./z-second");
      const read = await readTar(await readFile(path.join(work, "other.tar")));
      const by = new Map(read.map((entry) => [entry.path, entry]));
      const contentOf = (name: string) => {
        const entry = by.get(name);
        return entry?.kind === "file" ? Buffer.from(entry.content).toString() : undefined;
      };
      assert.equal(contentOf(long), "deep", format);
      assert.equal(contentOf("z-second"), "x".repeat(513), format);
      assert.deepEqual(by.get("b"), link("b", `/${long}`), format);
    }
  });

  it("are rejected if they are truncated or a path escapes", async () => {
    await assert.rejects(readTar(await writeTar([file("a/../../etc/passwd", "")])), ImageError);
    await assert.rejects(readTar((await writeTar([file("a", "x".repeat(2000))])).subarray(0, 1024)), ImageError);
  });

  it("may lack their closing blocks", async () => {
    const archive = await writeTar(entries);
    assert.deepEqual(plain(await readTar(archive.subarray(0, -1024))), plain(entries));
  });
});

describe("the entries of an image", () => {
  it("are sorted and distinct, and include parent folders", () => {
    const all = withParentFolders([file("b/c/d", "old"), file("a", ""), file("b/c/d", "new"), folder("b", 0o700)]);
    assert.deepEqual(
      plain(all).map((entry) => [entry.path, entry.mode, entry.kind === "file" ? entry.content : entry.kind]),
      [
        ["a", 0o644, ""],
        ["b", 0o700, "folder"],
        ["b/c", 0o755, "folder"],
        ["b/c/d", 0o644, "new"],
      ],
    );
  });
});
