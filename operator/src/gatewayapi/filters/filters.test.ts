import assert from "node:assert/strict";
import type { HTTPFilter, HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { manifest } from "../../../../test/support/manifest.ts";
import { createFilterFixture } from "../../../../test/support/route-side.ts";
import { createGraph } from "../../core/lib/index.ts";
import { createStore, objectKey } from "../../core/store/index.ts";
import { type ExtensionCheck, quarantineKey, type RejectedConfig, type TranslationInputs } from "../inputs.ts";
import { describeProblems } from "../problem.ts";

const opaque = { filter: "envoy.filters.http.header_mutation", typedConfig: { "@type": "mutation" } };

/** A stub for `xds` that allows one filter by default, and records its calls. */
function checker() {
  const asked: Parameters<ExtensionCheck>[] = [];
  const check: ExtensionCheck = (spec, allowed = [opaque.filter]) => {
    asked.push([spec, allowed]);
    if (!allowed.includes(spec.filter))
      return { kind: "invalid", problems: [{ reason: "NotAllowed", path: "filter", message: "is not allowed" }] };
    if (JSON.stringify(spec.typedConfig).includes("wrong"))
      return {
        kind: "invalid",
        problems: [
          { reason: "UnknownField", path: "typedConfig.requestRules[0].header", message: "is wrong" },
          { reason: "Other", path: "typedConfig", message: "is wrong too" },
        ],
      };
    return { kind: "valid", config: { typeUrl: spec.filter, value: new Uint8Array([1]) } };
  };
  return { asked, check };
}

function fixture() {
  const graph = createGraph();
  const store = createStore(graph);
  const quarantine = graph.source<RejectedConfig>("quarantine");
  const { asked, check } = checker();
  const inputs: TranslationInputs = {
    store,
    quarantine,
    placements: graph.source("placements"),
    proxyStates: graph.source("proxyStates"),
    refusedListeners: graph.source("refusedListeners"),
    checkExtension: check,
    settings: { controllerName: "gatewright.dev/gateway-controller", rootNamespace: "gatewright-system" },
  };
  const filters = createFilterFixture(graph, inputs);
  return {
    graph,
    asked,
    quarantine,
    put: (spec: HTTPFilterSpec, generation = 1) =>
      store.objects.HTTPFilter.set(
        objectKey("team-a", "f"),
        manifest("HTTPFilter", { name: "f", namespace: "team-a", generation }, { spec }) satisfies HTTPFilter,
      ),
    view: () => {
      graph.settle();
      return filters.get(objectKey("team-a", "f"));
    },
  };
}

describe("createFilters()", () => {
  it("keeps the opaque form unchanged", () => {
    const { put, view, asked } = fixture();
    put(opaque);
    assert.deepEqual(view(), {
      kind: "valid",
      filter: opaque.filter,
      scope: "route",
      config: { typeUrl: opaque.filter, value: new Uint8Array([1]) },
    });
    assert.deepEqual(asked[0]?.[0], opaque);
  });

  it("translates a typed form, and exempts it from the allow-list", () => {
    const { put, view, asked } = fixture();
    put({
      headerToMetadata: {
        rules: [
          { header: "x-tenant", metadataKey: "tenant" },
          { header: "x-team", metadataKey: "team", metadataNamespace: "teams" },
        ],
      },
    });
    const got = view();
    assert.ok(got?.kind === "valid" && got.typed);
    assert.deepEqual(asked[0]?.[0], {
      filter: "envoy.filters.http.header_to_metadata",
      typedConfig: {
        "@type": "type.googleapis.com/envoy.extensions.filters.http.header_to_metadata.v3.Config",
        requestRules: [
          { header: "x-tenant", onHeaderPresent: { metadataNamespace: "envoy.lb", key: "tenant", type: "STRING" } },
          { header: "x-team", onHeaderPresent: { metadataNamespace: "teams", key: "team", type: "STRING" } },
        ],
      },
    });
  });

  const scopes: readonly [HTTPFilterSpec["scope"], "route" | "chain"][] = [
    [undefined, "route"],
    ["route", "route"],
    ["ROUTE", "route"],
    ["SCOPE_UNSPECIFIED", "route"],
    ["SCOPE_ROUTE", "route"],
    ["chain", "chain"],
    ["CHAIN", "chain"],
    ["SCOPE_CHAIN", "chain"],
  ];
  for (const [spelling, scope] of scopes)
    it(`reads the scope ${spelling ?? "left out"} as ${scope}`, () => {
      const { put, view } = fixture();
      put({ ...opaque, ...(spelling !== undefined && { scope: spelling }) });
      const got = view();
      assert.equal(got?.kind === "valid" && got.scope, scope);
    });

  const typed = { headerToMetadata: { rules: [{ header: "a", metadataKey: "b" }] } };
  const refused: readonly { readonly title: string; readonly spec: HTTPFilterSpec; readonly message: RegExp }[] = [
    { title: "no form", spec: {}, message: /^spec: needs filter and typedConfig, or one of .*headerToMetadata/ },
    { title: "no configuration", spec: { filter: opaque.filter }, message: /^spec\.typedConfig: / },
    { title: "no name", spec: { typedConfig: opaque.typedConfig }, message: /^spec\.filter: / },
    { title: "an empty name", spec: { ...opaque, filter: "" }, message: /^spec\.filter: / },
    { title: "both forms", spec: { ...opaque, ...typed }, message: /cannot be combined/ },
    { title: "a name beside the typed form", spec: { filter: opaque.filter, ...typed }, message: /cannot be combined/ },
    {
      title: "problems of the configuration, all of them",
      spec: { ...opaque, typedConfig: { "@type": "wrong" } },
      message: /^spec\.typedConfig\.requestRules\[0\]\.header: is wrong; spec\.typedConfig: is wrong too$/,
    },
    {
      title: "problems of the typed form, where its author wrote them",
      spec: { headerToMetadata: { rules: [{ header: "wrong", metadataKey: "b" }] } },
      message: /^spec\.headerToMetadata\.rules\[0\]\.header: is wrong; spec\.headerToMetadata: is wrong too$/,
    },
  ];
  for (const { title, spec, message } of refused)
    it(`refuses ${title}`, () => {
      const { put, view } = fixture();
      put(spec);
      const got = view();
      assert.equal(got?.kind, "invalid");
      assert.equal(got.reason, "Invalid");
      assert.match(describeProblems(got.problems), message);
    });

  it("rejects an unknown scope", () => {
    const { put, view } = fixture();
    put(JSON.parse(JSON.stringify({ ...opaque, scope: "listener" })));
    assert.deepEqual(view(), {
      kind: "invalid",
      reason: "Invalid",
      problems: [{ field: "spec.scope", message: '"listener" is neither route nor chain' }],
    });
  });

  it("leaves out what Envoy refused until it changes", () => {
    const { put, view, quarantine } = fixture();
    put(opaque, 3);
    quarantine.set(quarantineKey("HTTPFilter", "team-a", "f"), { message: "no rules", content: "3" });
    assert.deepEqual(view(), {
      kind: "invalid",
      reason: "Rejected",
      problems: [{ message: "Envoy rejected the configuration: no rules" }],
    });
    put(opaque, 4);
    assert.equal(view()?.kind, "valid");
  });
});
