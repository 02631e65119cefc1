import assert from "node:assert/strict";
import { mkdir, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { parse } from "yaml";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { readCrds } from "./from-crds.ts";
import { readInputFiles } from "./input-files.ts";

const crdOf = (plural: string, description = "") => `# ${description}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: ${plural}.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: ${plural}, plural: ${plural} }
  versions:
    - name: v1
      served: true
      storage: true
      schema: { openAPIV3Schema: { type: object, description: "${description}" } }
`;

describe("readCrds()", () => {
  let folder: string;
  const at = (name: string) => path.join(folder, name);
  const read = async (...places: readonly string[]) => readCrds(await readInputFiles(places.map(at), at("out")));
  const pluralsOf = async (...places: readonly string[]) => (await read(...places)).map(({ plural }) => plural);
  beforeEach(() => (folder = temporaryFolder("crds")));

  it("reads UTF-8, and UTF-16 with a byte order mark", async () => {
    const text = `\uFEFF${crdOf("as", "Grüße, 東京")}`;
    for (const bytes of [Buffer.from(text), Buffer.from(text, "utf16le"), Buffer.from(text, "utf16le").swap16()]) {
      await writeFile(at("a.yaml"), bytes);
      assert.match(JSON.stringify(await read("a.yaml")), /Grüße, 東京/);
    }
  });

  for (const [what, written, description] of [
    ["a quoted text whose second line is not indented", "'one\n      two'", "one two"],
    ["a key that appears twice", "first, description: last", "last"],
    ["a date", "2026-01-31", "2026-01-31"],
    ["a time", "12:30", "12:30"],
  ] as const)
    it(`reads ${what} as kubectl does`, async () => {
      await writeFile(at("a.yaml"), crdOf("as").replace('""', written));
      const [definition] = await read("a.yaml");
      assert.deepEqual(definition?.versions[0]?.schema, { type: "object", description });
    });

  it("reads several JSON objects in a file, and each item of a List once", async () => {
    const [a, b, c] = ["as", "bs", "cs"].map((plural) => parse(crdOf(plural)));
    const objects = [a, { apiVersion: "v1", kind: "List", items: [b, c] }];
    await writeFile(at("a.json"), objects.map((object) => JSON.stringify(object)).join("\n"));
    assert.deepEqual(await pluralsOf("a.json"), ["as", "bs", "cs"]);
  });

  it("rejects other encodings with file and line, and ignores files without CRDs", async () => {
    await writeFile(at("a.yaml"), crdOf("as"));
    await writeFile(at("other.yaml"), "grüße: [\n");
    assert.deepEqual(await pluralsOf("."), ["as"]);
    await writeFile(at("b.yaml"), Buffer.from(crdOf("bs", "Grüße"), "latin1"));
    await assert.rejects(pluralsOf("."), /b\.yaml:1: the file is not UTF-8.*save it as UTF-8/);
    await writeFile(at("b.yaml"), Buffer.from(crdOf("bs"), "utf16le"));
    await assert.rejects(pluralsOf("."), /b\.yaml:1: the file is not UTF-8, or UTF-16 with a byte order mark/);
  });

  it("skips its own output and installed packages, unless an argument names them", async () => {
    for (const copy of ["out/crds", "earlier/crds", "node_modules/crds", "."]) {
      await mkdir(at(copy), { recursive: true });
      await writeFile(at(`${copy}/a.yaml`), crdOf("as"));
    }
    await writeFile(at("earlier/.gatewright-codegen.json"), "{}");
    for (const place of [".", "out", "earlier", "node_modules"]) assert.deepEqual(await pluralsOf(place), ["as"]);
  });

  it("follows links but not circles, and reports a broken one", async () => {
    await mkdir(at("crds"));
    await mkdir(at("elsewhere"));
    await writeFile(at("elsewhere/A.YAML"), crdOf("as"));
    await writeFile(at("b.yaml"), crdOf("bs"));
    await symlink(at("elsewhere"), at("crds/linked"));
    await symlink(at("b.yaml"), at("crds/b.yml"));
    await symlink(at("crds"), at("elsewhere/back"));
    assert.deepEqual(await pluralsOf("crds"), ["as", "bs"]);
    await symlink(at("none"), at("crds/c.yaml"));
    await assert.rejects(pluralsOf("crds"), /crds\/c\.yaml: this link is broken/);
  });
});
