import assert from "node:assert/strict";
import { parse } from "yaml";
import { emitCrd, withImportableProperties } from "./emit-crds.ts";

const emit = (definition: unknown) => emitCrd({ folder: "gatewright", file: "a.yaml", definition });

describe("emitCrd()", () => {
  it("quotes strings that YAML 1.1 would read as another type", () => {
    const enumeration = ["off", "On", "y", "no", "true", "null", "012", "0o7", "1e3", "2026-01-01", ""];
    assert.deepEqual(parse(emit({ enumeration }), { version: "1.1" }), { enumeration });
    assert.deepEqual(parse(emit({ enumeration }), { version: "1.2" }), { enumeration });
  });

  it("neither folds long lines nor uses aliases", () => {
    const rule = Array.from({ length: 60 }, () => "self.word").join(" && ");
    const shared = { rule };
    const text = emit({ first: shared, second: shared });
    assert.equal(text.split(rule).length, 3);
  });

  it("sorts keys, so that the order of the sources does not matter", () => {
    assert.equal(emit({ b: 1, a: { d: 1, c: 1 } }), emit({ a: { c: 1, d: 1 }, b: 1 }));
  });
});

describe("importable()", () => {
  const type = { type: "string" };

  it("removes names that cdk8s rejects if the schema preserves unknown fields", () => {
    const open = { type: "object", required: ["@type"], "x-kubernetes-preserve-unknown-fields": true };
    assert.deepEqual(withImportableProperties({ a: { ...open, properties: { "@type": type } } }), { a: open });
    assert.deepEqual(withImportableProperties({ ...open, properties: { "@type": type, b: type } }), {
      ...open,
      properties: { b: type },
    });
  });

  it("keeps them otherwise, since their values would be dropped", () => {
    const closed = { type: "object", properties: { "@type": type } };
    assert.deepEqual(withImportableProperties(closed), closed);
  });
});
