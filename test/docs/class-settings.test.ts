// A reader who gives the class the settings of a page keeps all others.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { defaultSettings } from "@gatewright/crd-types/internal";
import { parseAllDocuments } from "yaml";
import { fieldAt, removedFields } from "../../operator/src/core/lib/index.ts";
import { mergePatch } from "../../operator/src/core/kubernetes-facts/index.ts";
import { createClasses } from "../../operator/src/gatewayapi/classes.ts";
import { manifest } from "../support/manifest.ts";
import { admit, controllerName, createWorld, rootNamespace as namespace } from "../support/translation.ts";

const docs = path.resolve(import.meta.dirname, "../../docs");
const pages = readdirSync(docs, { recursive: true, encoding: "utf8" }).filter((name) =>
  /^(guides|reference|reference\/filters|concepts)\/[^/]*\.md$/.test(name),
);

const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "default", namespace };
const installed = manifest("GatewayClass", { name: "gatewright" }, { spec: { controllerName, parametersRef } });
const guarding = manifest("MeshConfig", { name: "default", namespace }, { spec: { requireGuards: true } });

/** The classes and the MeshConfigs of classes that a page shows, and its patches of the MeshConfig `default`. */
function settingsIn(text: string): readonly unknown[] {
  const objects = [...text.matchAll(/^( *)```yaml.*\n([^]*?)^\1```/gm)]
    .flatMap(([, , block = ""]) => (/kind: (MeshConfig|GatewayClass)$/m.test(block) ? parseAllDocuments(block) : []))
    .map((document): unknown => document.toJS())
    .filter(
      (each) =>
        fieldAt(each, "kind") === "GatewayClass" ||
        (fieldAt(each, "kind") === "MeshConfig" && fieldAt(each, "metadata", "namespace") === namespace),
    );
  const patches = [...text.matchAll(/kubectl patch meshconfig default .* -p '(.*)'/g)];
  return [...objects, ...patches.map(([, patch = ""]) => mergePatch({ ...guarding, spec: {} }, JSON.parse(patch)))];
}

const nameOf = (object: unknown) => [fieldAt(object, "kind"), fieldAt(object, "metadata", "name")].join(" ");

describe("the settings of a page, patched into a new installation that requires guards", () => {
  for (const page of pages) {
    const shown = settingsIn(readFileSync(path.join(docs, page), "utf8"));
    if (shown.length === 0) continue;
    it(`lose no other setting: docs/${page}`, () => {
      const objects = new Map<string, unknown>([installed, guarding].map((each) => [nameOf(each), each]));
      for (const each of shown) objects.set(nameOf(each), mergePatch(objects.get(nameOf(each)), each));
      const world = createWorld((graph, inputs) => ({ classes: createClasses(graph, inputs) }));
      world.apply([...objects.values()].map(admit));
      assert.equal(world.classes.get("gatewright")?.mesh?.spec?.requireGuards, true);
      for (const name of world.classes.keys())
        assert.deepEqual(removedFields(defaultSettings, world.classes.get(name)?.mesh?.spec), [], name);
    });
  }
});

it("docs/reference/meshconfig.md names each of the default settings", () => {
  const text = readFileSync(path.join(docs, "reference/meshconfig.md"), "utf8");
  for (const field of removedFields(defaultSettings, {}))
    assert(text.includes(`\`${field.slice(0, 2).join(".")}`), field.join("."));
});
