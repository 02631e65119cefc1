import assert from "node:assert/strict";
import { applyDefaults, validate } from "@gatewright/crd-types/schema";
import type { Fields } from "../../../core/lib/index.ts";
import type { StoredKind } from "../../../core/store/index.ts";
import { completeBuiltin, objectViolations, schemaOfKind } from "./object.ts";

describe("the checks of built-in kinds", () => {
  const ports = [{ port: 80, protocol: "" }];
  const stored: readonly (readonly [string, StoredKind, Fields])[] = [
    ["an empty value", "Secret", { data: { note: "" } }],
    ["an empty binary value", "ConfigMap", { binaryData: { note: "" } }],
    ["empty choices", "Service", { spec: { type: "", sessionAffinity: "", externalTrafficPolicy: "", ports } }],
    [
      "a repeated address",
      "EndpointSlice",
      { addressType: "IPv4", endpoints: [{ addresses: ["10.0.0.1", "10.0.0.1"] }] },
    ],
  ];
  for (const [title, kind, given] of stored)
    it(`accept ${title} in the kind ${kind}, as the API server does`, () => {
      const schema = schemaOfKind(kind, given);
      const { object, violations } = completeBuiltin(kind, given);
      const problems = validate(schema, applyDefaults(schema, object));
      assert.deepEqual([...violations, ...problems, ...objectViolations(kind, object)], []);
    });
});
