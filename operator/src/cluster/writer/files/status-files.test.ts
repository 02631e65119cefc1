import assert from "node:assert/strict";
import fs, { mkdir, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { mock } from "node:test";
import { parse } from "yaml";
import { temporaryFolder } from "../../../../../test/support/temporary-folder.ts";
import type { DesiredStatus } from "../../../gatewayapi/index.ts";
import { type Logger, silentLogger } from "../../../core/lib/index.ts";
import { createStatusFiles, type StatusFiles } from "./status-files.ts";

const wanted = (key: string, accepted: "True" | "False", generation = 1): [string, DesiredStatus] => [
  `HTTPRoute ${key}`,
  {
    kind: "HTTPRoute",
    key,
    generation,
    status: {
      parents: [
        { parentRef: { name: "gw" }, controllerName: "ours", conditions: [{ type: "Accepted", status: accepted }] },
      ],
    },
  },
];

describe("createStatusFiles()", () => {
  let base: string;
  let directory: string;
  let day: string;
  let written: string[];
  let errors: string[];
  let retries: (() => void)[];
  const logger: Logger = { ...silentLogger, error: (_, message) => errors.push(message) };

  const open = (): StatusFiles =>
    createStatusFiles({
      directory,
      controllerName: "ours",
      apiVersionOf: (kind) => (written.push(kind), "gateway.networking.k8s.io/v1"),
      clock: { after: (_, action) => (retries.push(action), () => undefined) },
      now: () => new Date(`${day}T00:00:00Z`),
      logger,
    });
  const path = (key: string) => join(directory, "HTTPRoute", `${key}.yaml`);
  const read = async (key: string) => parse(await readFile(path(key), "utf8"));

  beforeEach(async () => {
    base = temporaryFolder("status");
    directory = join(base, "status");
    day = "2026-01-01";
    written = [];
    errors = [];
    retries = [];
  });

  it("writes a status that arrives while it looks at the folder", async () => {
    const files = open();
    const realStat = fs.stat;
    const looking = mock.method(fs, "stat", (folder: string) => {
      looking.mock.restore();
      syncBuiltinESMExports();
      files.write([wanted("team-a/web", "True", 2)]);
      return realStat(folder, { bigint: true });
    });
    syncBuiltinESMExports();
    files.write([wanted("team-a/web", "False", 1)]);
    await files.close();
    assert.equal((await read("team-a/web")).metadata.generation, 2);
  });

  it("writes one file per object, in the format of the API server", async () => {
    const files = open();
    files.write([wanted("team-a/web", "True", 3)]);
    await files.flushed();
    assert.deepEqual(await read("team-a/web"), {
      apiVersion: "gateway.networking.k8s.io/v1",
      kind: "HTTPRoute",
      metadata: { namespace: "team-a", name: "web", generation: 3 },
      status: {
        parents: [
          {
            parentRef: { name: "gw" },
            controllerName: "ours",
            conditions: [{ type: "Accepted", status: "True", lastTransitionTime: "2026-01-01T00:00:00Z" }],
          },
        ],
      },
    });
    assert.deepEqual(await readdir(join(directory, "HTTPRoute", "team-a")), ["web.yaml"]);
  });

  it("does not rewrite an unchanged status, and keeps its times across runs", async () => {
    const first = open();
    first.write([wanted("team-a/web", "True")]);
    await first.flushed();
    const { mtimeMs, ino } = await stat(path("team-a/web"));
    first.write([wanted("team-a/web", "True")]);
    await first.flushed();
    assert.deepEqual([(await stat(path("team-a/web"))).mtimeMs, (await stat(path("team-a/web"))).ino], [mtimeMs, ino]);
    day = "2026-02-02";
    const second = open();
    second.write([wanted("team-a/web", "True")]);
    await second.flushed();
    assert.equal((await stat(path("team-a/web"))).ino, ino, "a new run writes nothing");
    assert.match(await readFile(path("team-a/web"), "utf8"), /2026-01-01/);
    second.write([wanted("team-a/web", "False")]);
    await second.flushed();
    assert.match(await readFile(path("team-a/web"), "utf8"), /2026-02-02/);
  });

  it("removes a list that an object no longer has", async () => {
    const files = open();
    const [key, earlier] = wanted("team-a/web", "True");
    files.write([[key, earlier]]);
    await files.flushed();
    files.write([[key, { ...earlier, status: { conditions: [] } }]]);
    await files.flushed();
    assert.deepEqual((await read("team-a/web")).status, { conditions: [] });
  });

  it("removes the files of deleted objects, also of those deleted while it was not running", async () => {
    const files = open();
    files.write([wanted("team-a/web", "True"), wanted("team-a/old", "True"), wanted("team-a/stay", "True")]);
    await files.flushed();
    files.write([["HTTPRoute team-a/web", undefined]]);
    await files.flushed();
    await files.prune(new Set(["HTTPRoute team-a/stay"]));
    assert.deepEqual(await readdir(join(directory, "HTTPRoute", "team-a")), ["stay.yaml"]);
  });

  it("neither removes nor replaces files of the user", async () => {
    const route = "kind: HTTPRoute\nmetadata: {namespace: team-a, name: web}\nstatus: {}\n";
    const theirs = new Map([
      [join(directory, "values.yaml"), "replicas: 2\n"],
      [join(directory, "manifests", "broken.yaml"), "kind: [half"],
      [join(directory, "saved", "HTTPRoute", "team-a", "web.yaml"), route],
      [path("team-a/web"), `${route}spec: {}\n`],
    ]);
    for (const [file, text] of theirs) {
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, text);
    }
    const files = open();
    files.write([wanted("team-a/web", "True")]);
    await files.flushed();
    files.write([["HTTPRoute team-a/web", undefined]]);
    await files.flushed();
    await files.prune(new Set());
    for (const [file, text] of theirs) assert.equal(await readFile(file, "utf8"), text);
    assert.deepEqual(errors, [`${path("team-a/web")} is not a status file, so it is not replaced`]);
  });

  it("writes the status of a Gateway before those of its routes", async () => {
    const files = open();
    const routes = Array.from({ length: 200 }, (_, index) => wanted(`team-a/r${index}`, "True"));
    files.write([...routes, ["Gateway team-a/gw", { kind: "Gateway", key: "team-a/gw", generation: 1, status: {} }]]);
    await files.flushed();
    assert(written.slice(0, 150).includes("Gateway"));
  });

  it("logs a failure once, keeps the latest statuses, and writes them when it can", async () => {
    await writeFile(directory, "a file in place of the folder");
    const files = open();
    files.write([wanted("team-a/web", "True"), wanted("team-a/other", "True")]);
    await files.flushed();
    assert.equal(errors.length, 1);
    await rm(directory);
    files.write([wanted("team-a/web", "False")]);
    await files.flushed();
    retries.at(-1)?.();
    await files.flushed();
    assert.match(await readFile(path("team-a/web"), "utf8"), /"False"/);
    assert.match(await readFile(path("team-a/other"), "utf8"), /"True"/);
  });

  it("writes everything again after the folder was removed or replaced", async () => {
    const files = open();
    files.write([wanted("team-a/web", "True"), wanted("team-a/old", "True")]);
    files.write([["HTTPRoute team-a/old", undefined]]);
    await files.flushed();
    for (const spoil of [
      () => rm(directory, { recursive: true }),
      async () => {
        await rename(directory, `${directory}.old`);
        await mkdir(directory);
      },
    ]) {
      await spoil();
      await assert.rejects(read("team-a/web"));
      retries.splice(0).at(-1)?.();
      await files.flushed();
      assert.deepEqual(await readdir(join(directory, "HTTPRoute", "team-a")), ["web.yaml"]);
    }
    await rm(directory, { recursive: true });
    files.write([wanted("team-a/new", "True")]);
    await files.flushed();
    assert.deepEqual(await readdir(join(directory, "HTTPRoute", "team-a")), ["new.yaml", "web.yaml"]);
    assert.deepEqual(errors, []);
  });

  it("rejects names that lead out of the folder", async () => {
    const files = open();
    files.write([wanted("../escape", "True"), wanted("team-a/..", "True")]);
    await files.flushed();
    assert.deepEqual(await readdir(base), []);
    assert.equal(errors.length, 2);
    assert.equal(retries.length, 0, "a retry would fail, too");
  });

  it("ignores a broken file of an earlier run", async () => {
    const first = open();
    first.write([wanted("team-a/web", "True")]);
    await first.flushed();
    await writeFile(path("team-a/web"), "status: [half");
    const second = open();
    second.write([wanted("team-a/web", "True")]);
    await second.flushed();
    assert.equal((await read("team-a/web")).kind, "HTTPRoute");
  });
});
