import assert from "node:assert/strict";
import { parseSkippingManagedFields } from "./managed-fields.ts";

const entries = [{ manager: "kubectl", fieldsV1: { "f:ports": { 'k:{"port":80}': {} } } }, { manager: "other" }];
const object = (managedFields: unknown, spec: unknown = { ports: [{}] }) => ({
  metadata: { managedFields, name: "a" },
  spec,
});
const read = (value: unknown) => parseSkippingManagedFields(JSON.stringify(value));

describe("parseSkippingManagedFields()", () => {
  it("skips them in an object, a list and a watch event", () => {
    assert.deepEqual(read(object(entries)), object([]));
    assert.deepEqual(read({ items: [object(entries), {}, object(entries)] }), { items: [object([]), {}, object([])] });
    assert.deepEqual(read({ type: "ADDED", object: object(entries) }), { type: "ADDED", object: object([]) });
  });

  it("keeps a field of the same name elsewhere, and text that quotes one", () => {
    for (const whole of [object(entries, object(entries)), { metadata: {}, spec: object(entries) }])
      assert.deepEqual(read(whole), whole);
    const quoted = JSON.stringify(object(entries));
    assert.deepEqual(read(object(entries, quoted)), object([], quoted));
  });

  it("reads entries with brackets in their strings whole", () => {
    for (const manager of ["]", "}]", "}],", '}],"name":"b', "}]}}"])
      assert.deepEqual(read(object([{ manager }])), object([{ manager }]));
  });

  it("throws for text that is not JSON", () => assert.throws(() => parseSkippingManagedFields("{"), SyntaxError));
});
