// The schemas of our kinds and translation keep out every value that would break a field rule of Envoy's API.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import { readInputs } from "../../operator/src/inspect/check/read.ts";
import { createClusterKinds } from "../../operator/src/inspect/check/cluster-kinds.ts";
import { createFindingCollector } from "../../operator/src/inspect/check/collector.ts";
import { translateOnce } from "../../operator/src/inspect/check/translate.ts";
import { brokenRules } from "../support/envoy-rules.ts";
import { conditionsIn } from "../support/translation-dump.ts";

type Tree = Record<string, unknown>;

const objects = parseAllDocuments(readFileSync(new URL("envoy-rules.yaml", import.meta.url), "utf8")).map(
  (document) => document.toJS() as { readonly kind: string; readonly metadata: { name: string }; readonly spec: Tree },
);
const served = createClusterKinds("experimental", undefined);

/** Empty if an API server would reject the object. */
const admitted = (object: object) =>
  readInputs([{ name: "objects", values: [structuredClone(object)] }], served, createFindingCollector()).changes;

const translateAll = () =>
  translateOnce(objects.flatMap(admitted), {
    controllerName: "gatewright.dev/gateway-controller",
    rootNamespace: "gatewright-system",
    nowMs: 0,
    absent: [],
    onBug: ({ table, key, error }) => assert.fail(`${table} ${key}: ${String(error)}`),
  });

function extremesOf(value: unknown): readonly unknown[] {
  if (typeof value === "number") return [-1, 0, 99, 2 ** 31 - 1];
  if (typeof value !== "string") return [];
  if (/^\d+m?s$/.test(value)) return ["0s", "1ms", "99999h"];
  return ["", `${value}\n`, `${value}\u0001 `, `${value}?/`, value + "東".repeat(8_000)];
}

/** Sets each value of the tree to each of its extremes, one at a time, and yields the path. */
function* variants(tree: Tree, path: string): Generator<string> {
  for (const [name, value] of Object.entries(tree)) {
    if (typeof value === "object" && value !== null) yield* variants(value as Tree, `${path}.${name}`);
    for (const extreme of ["group", "kind", "type"].includes(name) ? [] : extremesOf(value)) {
      tree[name] = extreme;
      yield `${path}.${name} = ${JSON.stringify(extreme).slice(0, 40)}`;
    }
    tree[name] = value;
  }
}

describe("resources keep Envoy's field rules", function () {
  this.timeout(120_000);

  it("for objects that are all in effect", () => {
    assert.equal(objects.flatMap(admitted).length, objects.length);
    const { statuses, xds } = translateAll();
    const conditions = [...statuses.keys()].flatMap((key) => {
      const status = statuses.get(key);
      return status === undefined ? [] : [...conditionsIn(status)];
    });
    const failed = conditions.filter(
      ([, { type, status }]) =>
        type === "PartiallyInvalid" || (["Accepted", "ResolvedRefs"].includes(type) && status !== "True"),
    );
    assert.deepEqual(failed, []);
    assert.deepEqual(brokenRules(xds), []);
  });

  for (const object of objects.filter(({ kind }) => kind !== "Secret"))
    it(`for extreme values in ${object.kind} ${object.metadata.name}`, () => {
      const { add, xds } = translateAll();
      const broken: string[] = [];
      for (const variant of variants(object.spec, "spec")) {
        add(admitted(object));
        broken.push(
          ...brokenRules(xds)
            .slice(0, 1)
            .map((rule) => `${variant}: ${rule}`),
        );
      }
      assert.deepEqual(broken, []);
    });
});
