import assert from "node:assert/strict";
import { parsePatch } from "./patch.ts";

function problemOf(fields: object) {
  const type = "type.googleapis.com/envoy.extensions.filters.http.dynamic_modules.v3.DynamicModuleFilterPerRoute";
  const value = {
    typedPerFilterConfig: { "extensions.istio.io/trafficextension/shop.a": { "@type": type, ...fields } },
  };
  const entries = parsePatch({ applyTo: "HTTP_ROUTE", patch: { operation: "MERGE", value } });
  assert.ok("length" in entries && entries.length === 1);
  return entries[0]?.problem;
}

describe("an override in a patch", () => {
  it("may name a filter", () => assert.equal(problemOf({ filterName: "a" }), undefined));

  it("is refused with an unknown field, or a field of the wrong type", () => {
    assert.match(problemOf({ disabled: true })?.field ?? "", /\.disabled$/);
    assert.equal(problemOf({ filterName: 1 })?.message, "filter_name must be a string");
  });
});
