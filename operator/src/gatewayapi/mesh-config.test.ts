import assert from "node:assert/strict";
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import { manifest } from "../../../test/support/manifest.ts";
import { createGraph } from "../core/lib/index.ts";
import type { RejectedConfig } from "./inputs.ts";
import { ignoredSettingsProblem } from "./mesh-config.ts";

const neglected = (extensionFilters: NonNullable<MeshConfig["spec"]>["extensionFilters"]) =>
  ignoredSettingsProblem(
    manifest(
      "MeshConfig",
      { name: "mesh", namespace: "gatewright-system" },
      { spec: { ...(extensionFilters && { extensionFilters }) } },
    ),
    createGraph().source<RejectedConfig>("quarantine"),
  )?.message;

describe("ignoredSettingsProblem()", () => {
  it("names filters in lists that no HTTPFilter can name", () => {
    const allowed = ["envoy.filters.http.fault", "envoy.filters.http.header_mutaton"];
    assert.equal(
      neglected({ allowed, order: ["envoy.filters.http.lua"] }),
      'spec.extensionFilters.allowed[1]: "envoy.filters.http.header_mutaton" has no effect: HTTPFilters do not support it; ' +
        'spec.extensionFilters.order[0]: "envoy.filters.http.lua" has no effect: HTTPFilters do not support it',
    );
    assert.equal(neglected({ allowed: ["envoy.filters.http.fault"], order: ["envoy.filters.http.rbac"] }), undefined);
    assert.equal(neglected({ allowed: [] }), undefined);
  });
});
