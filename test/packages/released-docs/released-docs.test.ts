// What the user docs of the last release show keeps working: docs/contributing/release.md#what-a-release-promises
import assert from "node:assert/strict";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { runCli } from "../../../operator/src/commands/cli/index.ts";
import { buildPackages } from "../../../packaging/src/build-packages.ts";
import { compilerErrors } from "../../codegen/support/generated.ts";
import { root } from "../../examples/reader.ts";
import { mustRun } from "../../lab/run-command.ts";
import { captureIo } from "../../support/capture-io.ts";
import { unpackReleasedDocs } from "./pages.ts";
import { savePrograms } from "./programs.ts";

/** These listen on fixed ports until they are stopped, so they are only compiled. */
const servers = /\.cjs$|^programs\/middleware\/README\.md\//;

describe("the user docs of the last release, with today's packages", function () {
  this.timeout(600_000);
  let folder: string;
  let pages: readonly string[];
  let programs: readonly string[];

  const find = (...patterns: readonly string[]) => globSync(patterns, { cwd: folder }).toSorted();
  const node = (cwd: string, ...args: readonly string[]) =>
    mustRun([process.execPath, ...args], {
      cwd: path.join(folder, cwd),
      env: { PATH: process.env["PATH"], IMAGE: "example.com/shop:1" },
    });

  before(async () => {
    await buildPackages();
    ({ folder, pages } = await unpackReleasedDocs());
    programs = (await Promise.all(pages.map((page) => savePrograms(folder, page)))).flat();
    assert.ok(programs.includes("programs/README.md/main.ts"));

    const page = "docs/reference/commands/codegen.md";
    const command = /^\$ npx gatewright-codegen (from-crds .*)/m.exec(readFileSync(path.join(folder, page), "utf8"));
    await node(`programs/${page}`, path.join(root, "codegen/dist/cli.js"), ...(command?.[1]?.split(" ") ?? []));
  });

  it("have programs that compile", () => {
    const extended = { extends: "./examples/processor/tsconfig.json", include: ["**/*.ts"] };
    writeFileSync(path.join(folder, "tsconfig.json"), JSON.stringify(extended));
    assert.equal(compilerErrors(folder), "");
  });

  // One process runs all, because loading the packages takes most of the time.
  it("have programs that run, and whose own assertions hold", async () => {
    const apps = find("examples/*/app.ts", "examples/processor/main.ts", "constructs/examples/*.ts");
    const script = `for (const file of process.argv.slice(1)) {
      process.chdir(path.dirname(file));
      console.error("running", file);
      await import(file);
    }`;
    const files = [...programs.filter((file) => !servers.test(file)), ...apps].map((file) => path.join(folder, file));
    await node("", "--input-type=module", "--eval", `import path from "node:path"; ${script}`, ...files);
    assert.notDeepEqual(find("programs/README.md/dist/*.yaml"), []);
  });

  it("have middleware that passes its tests", async () => {
    const mocha = path.join(root, "node_modules/mocha/bin/mocha.js");
    assert.match(await node("examples/processor", mocha, "*.test.ts"), /[1-9]\d* passing/);
  });

  it("have examples without errors", async () => {
    for (const example of find("examples/*/gateway.yaml").map((file) => path.dirname(file))) {
      const io = captureIo();
      const code = await runCli(["check", "--complete", "--channel=standard", path.join(folder, example)], io);
      assert.equal(code, 0, `${example}: ${io.written()}${io.complaints()}`);
    }
  });

  it("give commands only options that these have", async () => {
    const uses = pages.flatMap((page) => [
      ...readFileSync(path.join(folder, page), "utf8").matchAll(
        /(?:[$`] ?gatewright| gatewright --) ((?:module )?[a-z][a-z-]+)( [^`|;&\n]*)/g,
      ),
    ]);
    assert.ok(uses.length > 0);
    for (const [command, lines] of Map.groupBy(uses, ([, name = ""]) => name)) {
      const io = captureIo();
      await runCli([...command.split(" "), "--help"], io);
      const optionsIn = (text: string) => new Set(text.match(/(?<= )--[a-z][a-z-]+/g));
      const shown = optionsIn(lines.map(([, , rest]) => rest).join("\n"));
      assert.deepEqual([...shown.difference(optionsIn(io.written()))], [], `gatewright ${command}`);
    }
  });
});
