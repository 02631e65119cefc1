// Tests the documentation: examples translate, invalid ones produce the documented errors, and options exist.
import assert from "node:assert/strict";
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { checkRules as rules } from "../../operator/src/core/ir/index.ts";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { captureIo } from "../support/capture-io.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { type Block, blocksOf, fileOf } from "./examples.ts";

const docs = fileURLToPath(new URL("../../docs", import.meta.url));
const pages = (await readdir(docs, { recursive: true })).filter(
  (name) => name.endsWith(".md") && !/^(adr|conformance|performance)\//.test(name),
);
const commands = join(docs, "reference/commands");
/** The Gateway and backend that pages share by a link to `base.yaml`. */
const base = (await blocksOf(join(commands, "standalone.md"))).filter((block) => fileOf(block) === "base.yaml");

async function run(...args: string[]) {
  const io = captureIo();
  const code = await runCli(args, io);
  return { code, out: io.written(), err: io.complaints() };
}

for (const page of pages) {
  describe(`docs/${page}`, () => {
    const command = page === "reference/commands/check.md" ? "check" : "translate";
    let folder: string;
    let blocks: readonly Block[];
    before(async () => {
      const text = await readFile(join(docs, page), "utf8");
      const showsFilterAlone = page.startsWith("reference/filters/") && !text.includes("\nkind: Gateway\n");
      const needsBase = showsFilterAlone || text.includes("[`base.yaml`](");
      blocks = [...(needsBase ? base : []), ...(await blocksOf(join(docs, page)))];
    });
    beforeEach(async () => {
      folder = temporaryFolder("docs");
      for (const block of blocks) if (!block.marks.includes("bad")) await save(block);
    });

    async function save(block: Block): Promise<void> {
      const name = fileOf(block);
      if (name !== undefined) await writeFile(join(folder, name), block.text);
    }

    it("has examples without problems", async () => {
      if (!blocks.some((block) => fileOf(block) !== undefined)) return;
      const { code, out, err } = await run(command, folder);
      if (command === "check") assert.equal(out, "");
      // A page may show a filter by itself.
      if (command === "translate")
        assert.equal(err.replaceAll(/^warning: .* HTTPFilter .*: no route or listener refers to it\n/gm, ""), "");
      assert.equal(code, 0);
    });

    it("shows output that is really printed", async () => {
      for (const { text, line } of blocks.filter(({ marks }) => marks.includes("output"))) {
        const { out } = await run("translate", folder, "--kind", "virtualHost");
        const printed: unknown = parse(out);
        assert(contains(printed, parse(text)), `line ${line} is not in\n${out}`);
      }
    });

    it("has bad examples that are refused as it says", async () => {
      for (const [index, block] of blocks.entries()) {
        if (!block.marks.includes("bad")) continue;
        const promised = blocks.slice(index).find(({ marks }) => marks.includes("problem"));
        assert(promised !== undefined, `line ${block.line}: no problem is shown`);
        await save(block);
        const { code, out, err } = await run(command, folder);
        assert.equal(code, 1);
        const said = command === "check" ? out : err;
        for (const line of promised.text.trim().split("\n")) assert(said.includes(line), `${line} is not in\n${said}`);
        await rm(join(folder, fileOf(block) ?? ""));
      }
    });
  });
}

for (const command of "check dev diff doctor explain exposure import standalone to-typescript translate".split(" ")) {
  it(`docs/reference/commands/${command}.md refers to the help, and names only options that the command has`, async () => {
    const optionsIn = (text: string) => new Set(text.match(/--[a-z][a-z-]+/g));
    const help = optionsIn((await run(command, "--help")).out);
    const text = await readFile(join(commands, `${command}.md`), "utf8");
    const prose = optionsIn(text.replaceAll(/envoy --mode|`--connect-to`/g, ""));
    assert.deepEqual(
      [...prose].filter((option) => !help.has(option)),
      [],
    );
    assert(prose.has("--help"));
  });
}

it("docs/reference/commands/check.md has each rule in its table, in its text, or on a page that it links to", async () => {
  const text = await readFile(join(commands, "check.md"), "utf8");
  for (const [id, meaning] of Object.entries(rules)) {
    const [, page = "check.md"] = new RegExp(String.raw`\[\x60${id}\x60\]\(([^)#]+)`).exec(text) ?? [];
    const row = new RegExp(String.raw`^\| \x60${id}\x60 \| (.*) \|$`, "m").exec(text);
    if (row !== null) assert.equal(row[1], meaning);
    else assert((await readFile(join(commands, page), "utf8")).includes(`\`${id}\``), `${page} lacks ${id}`);
  }
});

/** Whether `part` is a subset of `whole`, with list elements in any position. */
function contains(whole: unknown, part: unknown): boolean {
  if (matches(whole, part)) return true;
  return typeof whole === "object" && whole !== null && Object.values(whole).some((value) => contains(value, part));
}

function matches(whole: unknown, part: unknown): boolean {
  if (typeof part !== "object" || part === null) return whole === part;
  if (typeof whole !== "object" || whole === null) return false;
  if (Array.isArray(part))
    return Array.isArray(whole) && part.every((each) => whole.some((value) => matches(value, each)));
  const members = new Map(Object.entries(whole));
  return Object.entries(part).every(([name, value]) => matches(members.get(name), value));
}
