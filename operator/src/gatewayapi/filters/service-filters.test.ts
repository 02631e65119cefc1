import assert from "node:assert/strict";
import { manifest, type Manifest } from "../../../../test/support/manifest.ts";
import { createFilterFixture } from "../../../../test/support/route-side.ts";
import { maxPausingServiceFilters } from "../../core/ir/index.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import { createServiceFilters } from "./service-filters.ts";

const world = () =>
  createWorld((graph, inputs) => ({
    at: createServiceFilters(graph, inputs.store, createFilterFixture(graph, inputs)),
  }));

type Stated = { readonly created?: string; readonly filter?: string; readonly config?: string; readonly spec?: object };

const filter = (name: string, { created, filter: envoy = "csrf", config = "fine", spec }: Stated = {}): Manifest =>
  manifest(
    "HTTPFilter",
    { namespace: "a", name, ...(created !== undefined && { creationTimestamp: created }) },
    {
      spec: {
        filter: `envoy.filters.http.${envoy}`,
        typedConfig: { "@type": config },
        targetRefs: [{ name: "app" }],
        ...spec,
      },
    },
  );

const service: Manifest = manifest(
  "Service",
  { namespace: "a", name: "app" },
  {
    spec: {
      ports: [
        { name: "http", port: 80 },
        { name: "admin", port: 81 },
      ],
    },
  },
);

describe("createServiceFilters()", () => {
  const chain = { scope: "chain" };

  it("picks the oldest filter of scope chain, then by name, in any input order", () => {
    const stated = [
      filter("b", { created: "2026-01-02T00:00:00Z", spec: chain }),
      filter("a", { created: "2026-01-02T00:00:00Z", spec: chain }),
      filter("c", { created: "2026-01-01T00:00:00Z", spec: chain }),
      filter("free", { created: "2026-01-03T00:00:00Z" }),
    ];
    for (const order of [stated, stated.toReversed()]) {
      const { at, apply, remove } = world();
      for (const each of order) apply([each]);
      const keys = () => at.get("a/app")?.filters.map(({ key }) => key);
      assert.deepEqual(keys(), ["a/c", "a/free"]);
      assert.deepEqual([...(at.get("a/app")?.conflicts.keys() ?? [])], ["a/a", "a/b"]);
      remove("HTTPFilter a/c");
      assert.deepEqual(keys(), ["a/a", "a/free"]);
    }
  });

  it("finds ports by their names, and follows the Service", () => {
    const { at, apply } = world();
    apply([service, filter("f", { spec: { targetRefs: [{ name: "app", sectionName: "admin" }] } })]);
    assert.deepEqual(at.get("a/app")?.filters[0]?.ports, [81]);
    apply([{ ...service, spec: { ports: [{ name: "admin", port: 82 }] } }]);
    assert.deepEqual(at.get("a/app")?.filters[0]?.ports, [82]);
  });

  it("allows filters of scope chain on different ports", () => {
    const { at, apply } = world();
    const on = (...ports: string[]) => ({
      ...chain,
      targetRefs: ports.map((sectionName) => ({ name: "app", sectionName })),
    });
    apply([service, filter("a", { spec: on("http") }), filter("b", { spec: on("admin") })]);
    assert.equal(at.get("a/app")?.conflicts.size, 0);
    apply([filter("b", { spec: on("admin", "http") })]);
    assert.deepEqual([...(at.get("a/app")?.conflicts.keys() ?? [])], ["a/b"]);
  });

  const bad: readonly [title: string, Stated, isGuard: boolean][] = [
    ["a guard with a bad configuration", { filter: "rbac", config: "bad" }, true],
    ["a guard that cannot be named", { filter: "ext_authz", config: "bad" }, true],
    ["a guard in capitals", { filter: "RBAC", config: "bad" }, true],
    [
      "a misspelled guard with the configuration of one",
      { filter: "rbca", config: "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute bad" },
      true,
    ],
    ["another filter", { filter: "header_mutation", config: "bad" }, false],
    ["nothing", { spec: { filter: undefined, typedConfig: undefined } }, false],
  ];
  for (const [title, stated, isGuard] of bad)
    it(`${isGuard ? "keeps" : "leaves out"} ${title}`, () => {
      const { at, apply } = world();
      apply([filter("f", stated)]);
      assert.deepEqual(at.get("a/app")?.filters, isGuard ? [{ key: "a/f", isGuard: true }] : []);
    });

  it("limits the number of filters that make requests wait", () => {
    const { at, apply } = world();
    const names = Array.from({ length: maxPausingServiceFilters + 1 }, (_, index) => `f${10 + index}`);
    apply(names.map((name) => filter(name, { filter: "buffer" })));
    assert.equal(at.get("a/app")?.filters.length, maxPausingServiceFilters);
    assert.match(at.get("a/app")?.conflicts.get(`a/${names.at(-1)}`) ?? "", /the limit/);
  });

  it("closes the Service if there is no room for a guard", () => {
    const { at, apply } = world();
    const older = Array.from({ length: maxPausingServiceFilters }, (_, index) =>
      filter(`f${index}`, { filter: "buffer" }),
    );
    apply([...older, filter("limit", { filter: "local_ratelimit" })]);
    const { key, isGuard, extension } = at.get("a/app")?.filters.at(-1) ?? {};
    assert.deepEqual([key, isGuard, extension], ["a/limit", true, undefined]);
    assert.match(at.get("a/app")?.conflicts.get("a/limit") ?? "", /get 500/);
  });
});
