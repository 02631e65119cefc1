// Takes each field that a tenant may write to its maximum, alone and on a route of 16 rules and 16 hosts, and counts work
// and bytes. FUZZ_SEED chooses other fields, and FUZZ_RUNS=10000 tries all.
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { formatPath } from "@gatewright/crd-types/schema";
import { compareText, isFields, Sensitive } from "../../operator/src/core/lib/index.ts";
import { defaultBudgetBytes } from "../../operator/src/gatewayapi/namespace-budget.ts";
import { bytesIn, compiledBy, openPipeline, range } from "../support/costly-objects.ts";
import { leavesOf, schemaAt, valueAt, withValue } from "../support/fields.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { goldenCases, parseDocuments } from "../support/golden.ts";
import { healthyObjects, nameOf } from "../support/healthy-cluster.ts";
import { manifest, type Manifest } from "../support/manifest.ts";
import { furtherBases, furtherFilterSpecs } from "../support/maxima-bases.ts";
import { isStorable, maximaOf } from "../support/maxima.ts";
import { admit, rootNamespace } from "../support/translation.ts";

const shop = { namespace: "shop" };
const [x, y] = ["vOy9FPiyTAtzvcUtpY-UHnpAAZWJC4l62NxyYzmF2M0", "6W4mxEVOPflJJZfEdPGimuY0sBohtuo6TwS-fubUALU"];
const jwks = btoa(JSON.stringify({ keys: [{ kty: "EC", crv: "P-256", x, y }] }));
const data = { ".htpasswd": btoa("ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ="), token: btoa("token"), jwks };

const aroundFilters = parseDocuments(
  readFileSync(new URL("../golden/filters/surroundings.yaml", import.meta.url), "utf8"),
)
  .map((each) => admit(each))
  .map((each) =>
    each.kind === "MeshConfig"
      ? withValue(each, ["spec", "namespaceBudget"], { configuration: defaultBudgetBytes("configuration") })
      : each,
  );
const { specs = [], objects = [] } = Object.groupBy(
  goldenCases("filters").flatMap(({ documents }) => documents.filter(isFields)),
  (each) => ("kind" in each ? "objects" : "specs"),
);
const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", name: "app" }];
const route = manifest(
  "HTTPRoute",
  "app",
  {
    spec: {
      parentRefs: [{ name: "web", sectionName: "http" }],
      hostnames: ["a.test"],
      rules: [{ backendRefs: [{ name: "app", port: 80 }] }],
    },
  },
  shop,
);

// Of objects with the same name, the last one counts.
const surroundings = [
  { kind: "Case", settings: { sessionKey: new Sensitive("key") } },
  ...healthyObjects.map((each) =>
    nameOf(each) === nameOf(route) ? withValue(each, ["metadata", "name"], "other") : each,
  ),
  ...aroundFilters.filter(({ kind }) => kind !== "Gateway"),
  ...objects,
  manifest("Secret", "secrets", { data }, shop),
  manifest("Secret", "keys", { data: { ann: data.token } }, shop),
];

const url = "oci://registry.invalid/module";
const extensions = [{ wasm: { url } }, { dynamicModule: { url, sha256: "a".repeat(64), filterName: "a" } }].map(
  (spec) => manifest("TrafficExtension", "code", { spec }, { namespace: rootNamespace }),
);

const bases = Map.groupBy(
  [
    route,
    ...[...specs, ...furtherFilterSpecs].map((spec) =>
      manifest("HTTPFilter", "f", { spec: { targetRefs, ...spec } }, shop),
    ),
    ...healthyObjects.filter(
      ({ apiVersion, kind }) =>
        apiVersion.includes(".") && !/^(?:HTTP|GatewayClass|MeshConfig|EndpointSlice)/.test(kind),
    ),
    ...extensions,
    ...furtherBases(route),
  ],
  ({ kind }) => kind,
);

const fields = [...bases.keys()].flatMap((kind) =>
  leavesOf(schemaAt(kind, ["spec"]), ["spec"])
    .filter((path) => schemaAt(kind, path).type !== "boolean" && !schemaAt(kind, path).enum)
    .map((path) => ({ kind, path })),
);

function widened(object: Manifest): Manifest {
  if (object.kind !== "HTTPRoute" && object.kind !== "GRPCRoute") return object;
  const hosted = withValue(
    object,
    ["spec", "hostnames"],
    range(16, (host) => `${host}.test`),
  );
  const first: object = Object(valueAt(object, ["spec", "rules", 0]));
  const rules = range(16, (rule) => ({ matches: [{ path: { value: `/${rule}` } }], ...first }));
  return [withValue(hosted, ["spec", "rules"], rules)].find(isStorable) ?? hosted;
}

describe("A field at its maximum", function () {
  this.timeout(120_000);
  const { seed, numRuns } = fuzzSettings(10);
  // A new field leaves the order of the others as it is.
  const order = fields
    .map((field) => ({ ...field, lot: hash("sha1", `${seed} ${field.kind} ${formatPath(field.path)}`) }))
    .toSorted((left, right) => compareText(left.lot, right.lot));

  for (const { kind, path } of order.slice(0, numRuns))
    it(`is within the budget, or refused after little work: ${kind} ${formatPath(path)}`, function () {
      const maxima = maximaOf(bases.get(kind) ?? [], path);
      // The generator cannot build a valid object with this field at its maximum.
      if (maxima.length === 0) this.skip();
      const { graph, xds, apply, budgets } = openPipeline(surroundings);
      const usualBytes = bytesIn(xds);
      for (const object of maxima)
        for (const changed of [[route, object], [route, object].map(widened)]) {
          const [before, stored] = [graph.computations(), changed.map((each) => admit(each))];
          const compiled = compiledBy(() => apply(stored));
          const [computations, bytes] = [graph.computations() - before, bytesIn(xds) - usualBytes];
          const estimate = budgets.costs.get("shop/web|shop")?.bytes ?? 0;
          const counts = JSON.stringify({ compiled, computations, bytes, estimate });
          assert.ok(
            compiled <= 500_000 && computations <= 20_000 && estimate <= defaultBudgetBytes("configuration"),
            counts,
          );
          // What the budget does not count, such as listeners and clusters, must stay small.
          assert.ok(bytes <= estimate + 2 * 2 ** 20, counts);
        }
    });
});
