// The compiler accepts the objects that the API server accepts.
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { codegen, compilerErrors, makeProject } from "./support/generated.ts";

const object = (properties: object, more: object = {}) => ({ type: "object", properties, ...more });
const open = { "x-kubernetes-preserve-unknown-fields": true };
const text = { type: "string" };
const sized = object({ size: { type: "integer", default: 1 }, name: text }, { required: ["size", "name"] });
const collectionsOf = (items: object) =>
  object({ list: { type: "array", items }, map: { type: "object", additionalProperties: items } });

/** For each kind: its schema, valid props, and invalid ones. */
const kinds: Readonly<Record<string, readonly [object, object, ...object[]]>> = {
  Object: [object({ spec: text }), { spec: "a" }, { spec: 1 }],
  Construct: [object({}), {}],
  KubernetesObject: [object({}), {}],
  Loose: [{ type: "object", ...open }, { spec: {} }],
  PartlyLoose: [object({ spec: sized }, open), { spec: { name: "a" }, other: 1 }, { spec: 1 }],
  Widget: [
    object({ spec: sized }),
    { spec: { name: "a" } },
    { spec: {} },
    { spec: { name: "a", size: "1" } },
    { spec: { name: "a", other: 1 } },
  ],
  WidgetSpec: [object({ spec: text }), { spec: "a" }],
  Nested: [
    collectionsOf(sized),
    { list: [{ name: "a" }], map: { a: { name: "a" } } },
    { list: [{}] },
    { map: { a: {} } },
  ],
  Nullable: [collectionsOf({ ...text, nullable: true }), { list: [null], map: { a: null } }, { list: [1] }],
  Embedding: [
    object({ spec: object({ data: text }, { "x-kubernetes-embedded-resource": true }) }),
    { spec: { apiVersion: "v1", kind: "A", metadata: { name: "a" } } },
  ],
};

const crds = Object.entries(kinds).map(([kind, [openAPIV3Schema]]) => ({
  apiVersion: "apiextensions.k8s.io/v1",
  kind: "CustomResourceDefinition",
  metadata: { name: `${kind.toLowerCase()}s.example.com` },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { kind, plural: `${kind.toLowerCase()}s` },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
  },
}));

const calls = Object.entries(kinds).flatMap(([kind, [, valid, ...invalid]]) => {
  const call = (props: object) => `new v1.${kind}(chart, "${kind}", ${JSON.stringify(props)});`;
  return [call(valid), ...invalid.map((props) => `// @ts-expect-error\n() => ${call(props)}`)];
});

const app = `import { Testing } from "cdk8s";
import * as v1 from "./out/constructs/example.com/v1.ts";
import type { Widget } from "./out/types/example.com/v1.ts";
export const storedSize = (widget: Required<Widget>): number => widget.spec.size;
const chart = Testing.chart();
${calls.join("\n")}
export const written = Testing.synth(chart).map(({ kind }) => kind);`;

describe("the constructs of gatewright-codegen", () => {
  let project: string;
  before(() => (project = makeProject()));
  after(() => rmSync(project, { recursive: true }));

  it("take valid objects of any kind, and refuse invalid ones", async () => {
    const at = (name: string) => path.join(project, name);
    writeFileSync(at("crds.json"), crds.map((crd) => JSON.stringify(crd)).join("\n"));
    writeFileSync(at("app.ts"), app);
    const options = ["--out", at("out"), "--constructs", "--import-extension", "ts", "--quiet"];
    assert.deepEqual(await codegen("from-crds", at("crds.json"), ...options), { status: 0, out: [], err: [] });
    assert.equal(compilerErrors(project), "");
    assert.deepEqual((await import(at("app.ts"))).written, Object.keys(kinds));
  });
});
