// Each public class of the constructs, and each public function of the middleware, has an example that compiles.
// Those of generated constructs come from codegen/src/api/construct-examples.ts.
import assert from "node:assert/strict";
import { globSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { compilerErrors } from "../codegen/support/generated.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { type Block, blocksOf } from "./examples.ts";
import { filesOf, read } from "./repository.ts";

const root = path.resolve(import.meta.dirname, "../..");

const generatedFiles = globSync("constructs/src/generated/**/*.ts", { cwd: root });

/** The names that the examples of constructs take for granted. */
const givens = `import * as constructs from "@gatewright/constructs";
import type { App, Chart } from "cdk8s";
declare global {
  export import gw = constructs;
  const app: App, chart: Chart, gateway: gw.Gateway, route: gw.HttpRoute, service: gw.Service;
}`;

const isFunction = (value: unknown): boolean => typeof value === "function";
const isClass = (value: unknown): boolean => typeof value === "function" && /^class\b/.test(String(value));

/** The handwritten exports of a package's public entry points that need an example. */
async function publicNames(name: string, needsExample: (value: unknown) => boolean): Promise<readonly string[]> {
  const load = (file: string): Promise<Record<string, unknown>> => import(path.join(root, name, file));
  const generated = name === "constructs" ? Object.values(await load("src/generated/index.ts")) : [];
  const entries: Record<string, { source?: string }> = JSON.parse(read(`${name}/package.json`)).exports;
  const names = new Set<string>();
  for (const [entry, { source }] of Object.entries(entries)) {
    if (source === undefined || entry === "./internal" || source.includes("/generated/")) continue;
    for (const [exported, value] of Object.entries(await load(source)))
      if (needsExample(value) && !generated.includes(value)) names.add(exported);
  }
  return [...names];
}

/** An example, with the export whose doc comment has it. */
type Example = Block & { readonly file: string; readonly owner: string | undefined };

/** The blocks of TypeScript that follow an `@example` in a source. */
async function examplesOf(file: string, folder: string): Promise<readonly Example[]> {
  const source = read(file);
  if (!source.includes("@example")) return [];
  // Without the stars of its comments, a source has blocks like a page, on the same lines.
  const page = path.join(folder, "source.md");
  writeFileSync(page, source.replaceAll(/^ *\*(?: |$)/gm, ""));
  const lines = source.split("\n");
  return (await blocksOf(page))
    .filter(({ language, line, text }) => language === "ts" && text.trim() && lines[line - 2]?.endsWith("@example"))
    .map((block) => {
      const next = lines[lines.findIndex((line, index) => index >= block.line && line.endsWith("*/")) + 1] ?? "";
      const owner = /^export (?:abstract |async )?(?:class|function|const) (\w+)/.exec(next)?.[1];
      return { ...block, file, owner };
    });
}

describe("the examples in doc comments", () => {
  const examples: Example[] = [];
  let folder: string;
  before(async () => {
    folder = temporaryFolder("doc-examples");
    for (const file of [...filesOf("constructs/src/*.ts", "middleware/src/*.ts", ":!*.test.ts"), ...generatedFiles])
      examples.push(...(await examplesOf(file, folder)));
  });

  for (const [name, needsExample] of Object.entries({ constructs: isClass, middleware: isFunction })) {
    it(`cover the public exports of ${name}`, async () => {
      const names = await publicNames(name, needsExample);
      assert.notEqual(names.length, 0);
      const own = examples.filter(({ file }) => file.startsWith(`${name}/`) && !generatedFiles.includes(file));
      const covered = new Set(own.map(({ owner }) => owner));
      const missing = names.filter((each) => !covered.has(each));
      assert.deepEqual(missing, [], `add @example, and a \`\`\`ts block on the next line, to: ${missing.join(", ")}`);
    });
  }

  it("cover the generated constructs", () => {
    const classes = generatedFiles.filter((file) => /^export class /m.test(read(file)));
    assert.notEqual(classes.length, 0);
    const missing = classes.filter((each) => !examples.some(({ file, owner }) => file === each && owner !== undefined));
    assert.deepEqual(missing, [], `add examples to codegen/src/api/construct-examples.ts for: ${missing.join(", ")}`);
  });

  it("compile", () => {
    const save = (name: string, text: string) => writeFileSync(path.join(folder, name), text);
    symlinkSync(path.join(root, "node_modules"), path.join(folder, "node_modules"));
    save("package.json", '{ "type": "module" }');
    save("givens.d.ts", givens);
    // The compiler does not check that file, and a mistake in it would turn its names into `any`.
    const wrong = ["gw", "app", "chart", "gateway", "route", "service"].map((name) => `${name}.missing;`);
    save("wrong.ts", wrong.map((line) => `// @ts-expect-error\n${line}\n`).join(""));
    // The padding makes the compiler report the lines of the source.
    for (const { file, line, text } of examples)
      save(`${file.replaceAll("/", "+")}.${line}.ts`, `export {};${"\n".repeat(line)}${text}`);
    const settings = { compilerOptions: { declaration: false }, include: ["*.ts"] };
    save("tsconfig.json", JSON.stringify({ extends: path.join(root, "tsconfig.json"), ...settings }));
    assert.equal(compilerErrors(folder), "");
  });
});
