// Manifests go to TypeScript and back: the apps compile against the built packages, and synthesize the same objects.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import { buildPackages } from "../../packaging/src/build-packages.ts";
import { compilerErrors, goModuleFolder } from "../codegen/support/generated.ts";
import { blocksOf } from "../docs/examples.ts";
import { captureIo } from "../support/capture-io.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";

const root = path.resolve(import.meta.dirname, "../..");
const read = (folder: string, patterns: readonly string[]) =>
  globSync(patterns, { cwd: folder })
    .toSorted()
    .map((file) => readFileSync(path.join(folder, file), "utf8"));

function conformanceManifests(...patterns: readonly string[]): readonly string[] {
  const [, module, version] =
    /(sigs\S+\/conformance) (v\S+)/.exec(read(root, ["test/conformance/suite/go.mod"]).join("")) ?? [];
  // The suite fills in these two names.
  return read(goModuleFolder(`${module}@${version}`), patterns).map((text) =>
    text
      .replaceAll("{GATEWAY_CLASS_NAME}", "gatewright")
      .replaceAll("{GATEWAY_CONTROLLER_NAME}", "gatewright.dev/gateway-controller"),
  );
}

/** The whole objects in the docs and the examples. They have the kinds that the suite lacks. */
async function ownManifests(): Promise<readonly string[]> {
  const pages = globSync(["docs/reference/**/*.md", "docs/guides/*.md"], { cwd: root }).toSorted();
  const blocks = (await Promise.all(pages.map((page) => blocksOf(path.join(root, page))))).flat();
  const shown = blocks
    .filter(({ language, marks }) => language === "yaml" && !marks.includes("bad"))
    .map(({ text }) => text);
  const isWhole = (text: string) =>
    parseAllDocuments(text).every(
      (document) =>
        document.errors.length === 0 &&
        document.has("apiVersion") &&
        document.hasIn(["metadata", "name"]) &&
        !document.has("status"),
    );
  return [...shown.filter(isWhole), ...read(root, ["examples/**/*.yaml"])];
}

/** The objects of YAML texts, each as JSON with sorted keys. A field that is null counts as absent. */
function objectsIn(texts: readonly string[]): readonly string[] {
  const sorted = (_: string, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([left], [right]) => (left < right ? -1 : 1)))
      : (value ?? undefined);
  return texts
    .flatMap((text) => [...parseAllDocuments(text, { version: "1.1" })].flatMap((document) => document.toJS() ?? []))
    .map((object) => JSON.stringify(object, sorted))
    .toSorted();
}

describe("gatewright to-typescript", function () {
  this.timeout(300_000);
  const project = temporaryFolder("to-typescript");
  before(async () => {
    await buildPackages(["crd-types", "check", "constructs"]);
    symlinkSync(path.join(root, "node_modules"), path.join(project, "node_modules"));
  });

  /** Converts the texts to one app, compiles it and runs it. Returns the app's source. */
  async function roundTrip(name: string, texts: readonly string[], exitCode: number): Promise<string> {
    const folder = path.join(project, name);
    mkdirSync(path.join(folder, "manifests"), { recursive: true });
    for (const [index, text] of texts.entries()) writeFileSync(path.join(folder, `manifests/${index}.yaml`), text);
    const io = captureIo();
    assert.equal(await runCli(["to-typescript", path.join(folder, "manifests")], io), exitCode, io.complaints());

    const compilerOptions = {
      module: "nodenext",
      types: [],
      strict: true,
      exactOptionalPropertyTypes: true,
      noUnusedLocals: true,
      skipLibCheck: true,
      noEmit: true,
    };
    writeFileSync(path.join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions }));
    writeFileSync(path.join(folder, "main.mts"), io.written());
    assert.equal(compilerErrors(folder), "");

    execFileSync(process.execPath, ["main.mts"], { cwd: folder, stdio: "pipe" });
    assert.deepEqual(objectsIn(read(folder, ["dist/*.yaml"])), objectsIn(texts));
    return io.written();
  }

  // The suite's tests are applied one by one, so some of their objects have the same names. Others are wrong on purpose.
  it("takes all manifests of the conformance suite to TypeScript and back", async () => {
    const texts = conformanceManifests("base/*.yaml", "mesh/*.yaml", "tests/**/*.yaml");
    assert.ok(objectsIn(texts).length > 500);
    const app = await roundTrip("conformance", texts, 1);
    assert.equal(/new ApiObject.*/.exec(app)?.[0], undefined);
  });

  it("takes the manifests of the docs and examples to TypeScript and back", async () => {
    const texts = await ownManifests();
    assert.ok(objectsIn(texts).length > 200);
    await roundTrip("docs", texts, 1);
  });

  it("prints the app that its page shows, which passes the checks at synthesis", async () => {
    const [manifests, , app] = await blocksOf(path.join(root, "docs/reference/commands/to-typescript.md"));
    assert.equal(await roundTrip("page", [manifests?.text ?? ""], 0), app?.text);
  });
});
