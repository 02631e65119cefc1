import assert from "node:assert/strict";
import { mkdir, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import type { DesiredStatus } from "../gatewayapi/index.ts";
import { createGraph, silentLogger } from "../core/lib/index.ts";
import type { Round } from "../serve/reconcile/index.ts";
import { startStatusFileWriter } from "./status-files.ts";

describe("startStatusFileWriter()", () => {
  let folder: string;
  beforeEach(async () => {
    folder = temporaryFolder("status");
    await mkdir(join(folder, "HTTPFilter", "demo"), { recursive: true });
    await writeFile(
      join(folder, "HTTPFilter", "demo", "gone.yaml"),
      "kind: HTTPFilter\nmetadata: {namespace: demo, name: gone}\nstatus: {}\n",
    );
  });

  function start() {
    const statuses = createGraph().source<DesiredStatus>("statuses");
    const due: (() => void)[] = [];
    const clock = { after: (_: number, action: () => void) => (due.push(action), () => undefined) };
    let listener: (round: Round) => void = () => undefined;
    const onRound = (next: (round: Round) => void) => {
      listener = next;
      return () => true;
    };
    const settings = { controllerName: "c", rootNamespace: "r" };
    const files = startStatusFileWriter({ onRound, statuses }, folder, settings, silentLogger, clock);
    const say = (name: string, generation: number) => {
      const key = `HTTPFilter demo/${name}`;
      statuses.set(key, { kind: "HTTPFilter", key: `demo/${name}`, generation, status: { conditions: [] } });
      listener({
        sequence: 1,
        durationMs: 1,
        proxies: [],
        wanted: new Set(),
        statuses: new Set([key]),
        problems: new Set(),
      });
    };
    return { files, say, runOut: () => due.forEach((action) => action()) };
  }

  const names = async () => (await readdir(join(folder, "HTTPFilter", "demo"))).toSorted();

  it("writes nothing before it is opened, then only the latest statuses, and removes files of deleted objects", async () => {
    const { files, say } = start();
    say("a", 1);
    say("a", 2);
    while ((await names()).includes("gone.yaml")) await new Promise((resolve) => setImmediate(resolve));
    assert.deepEqual(await names(), ["gone.yaml.old"]);
    files.open();
    await files.close();
    while ((await names()).includes("gone.yaml.old")) await new Promise((resolve) => setImmediate(resolve));
    assert.deepEqual(await names(), ["a.yaml"]);
    assert.match(await readFile(join(folder, "HTTPFilter", "demo", "a.yaml"), "utf8"), /generation: 2/);
  });

  it("opens by itself after a while", async () => {
    const { files, say, runOut } = start();
    say("a", 1);
    runOut();
    await files.close();
    assert.ok((await names()).includes("a.yaml"));
  });

  it("leaves no status of the last run standing, and writes none, if the run ends early", async () => {
    const { files, say } = start();
    say("a", 1);
    await files.close();
    assert.deepEqual(await names(), ["gone.yaml.old"]);
  });

  it("brings a file of the last run back if its status is still true, and replaces the others", async () => {
    async function run(generation: number): Promise<readonly number[]> {
      const { files, say } = start();
      say("gone", 1);
      say("same", 1);
      say("edited", generation);
      files.open();
      await files.close();
      assert.deepEqual(await names(), ["edited.yaml", "gone.yaml", "same.yaml"]);
      const paths = ["same", "edited"].map((name) => join(folder, "HTTPFilter", "demo", `${name}.yaml`));
      return await Promise.all(paths.map(async (path) => (await stat(path)).ino));
    }
    const [before, after] = [await run(1), await run(2)];
    assert.deepEqual([after[0] === before[0], after[1] === before[1]], [true, false]);
  });
});
