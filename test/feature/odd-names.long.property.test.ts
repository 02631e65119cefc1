// A reference resolves to the object of exactly that name, or to none, whatever separators of our keys its text has.
import assert from "node:assert/strict";
import { formatPath, type Path, type Schema, validate } from "@gatewright/crd-types/schema";
import fc from "fast-check";
import { objectKey } from "../../operator/src/core/kubernetes-facts/index.ts";
import type { Table } from "../../operator/src/core/lib/index.ts";
import { storedKinds } from "../../operator/src/core/store/index.ts";
import { schemaAt, valueAt, withValue } from "../support/fields.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { healthyObjects, nameOf, openHealthyCluster } from "../support/healthy-cluster.ts";
import type { Manifest } from "../support/manifest.ts";
import { referenceScene } from "../support/reference-scene.ts";
import { admit, toChange } from "../support/translation.ts";

/** Fields whose object names another object, and fields whose text does. */
const referenceField =
  /(Refs?|From|[rR]outes|^(failover|gateway|serviceAccount|moduleOverride|dynamicModule|rateLimitService|to))$/;
const nameField = /^(gatewayClassName|imagePullSecret|credentialsSecret)$/;
/** Kubernetes resolves the references of Envoy's pods, and we refuse these filters on a backend. */
const unresolvedFields = /^MeshConfig spec\.proxy|backendRefs\[0]\.filters\[0]\.(requestMirror|externalAuth)/;
const members = ["name", "namespace", "sectionName", "kind", "group", "key"];

/** The texts of references in a schema. The number 0 stands for each item of a list. */
function referencesIn({ items, properties = {} }: Schema, path: Path): readonly Path[] {
  if (items !== undefined) return referencesIn(items, [...path, 0]);
  const isReference = referenceField.test(path.findLast((step) => typeof step === "string") ?? "");
  return Object.entries(properties).flatMap(([name, inner]) =>
    nameField.test(name) || (isReference && members.includes(name))
      ? [[...path, name]]
      : referencesIn(inner, [...path, name]),
  );
}

/** The places in an object that a path of `referencesIn` stands for. */
function placesOf(value: unknown, [step, ...rest]: Path, at: Path = []): readonly Path[] {
  if (value === undefined || step === undefined) return value === undefined ? [] : [at];
  const steps = Array.isArray(value) ? [...value.keys()] : [step];
  return steps.flatMap((each) => placesOf(valueAt(value, [each]), rest, [...at, each]));
}

const separators = "|/+@:.#,; \n\0%=*?\\\"'".split("");
const words = ["", "80", "0", "http", "one", "tls", "url", "shop", "app", "7C80", "XBackend", "Service", "__proto__"];

/** Texts that have the honest one as a part. */
const oddTexts = (honest: string): fc.Arbitrary<string> => {
  const [separator, word] = [fc.constantFrom(...separators), fc.constantFrom(honest, ...words)];
  const parts = (minLength: number, ...pair: fc.Arbitrary<string>[]) =>
    fc.array(fc.tuple(...pair), { minLength, maxLength: 2 });
  return fc.oneof(
    { weight: 4, arbitrary: parts(1, separator, word).map((after) => honest + after.flat().join("")) },
    { weight: 2, arbitrary: parts(1, word, separator).map((before) => before.flat().join("") + honest) },
    fc.constantFrom("__proto__", "constructor", `%${honest.charCodeAt(0).toString(16)}${honest.slice(1)}`),
  );
};

/** What our keys append to a name: a port, a port's name, a rule, a client's namespace, a listener. */
const knownSuffixes = ["|80", "|http", ":80", "/one", "@shop", " http"];

const absent = "absent";

/** Where two results differ, except that one has the `odd` text in place of `absent`. Only messages have it unescaped. */
function difference(expected: unknown, actual: unknown, odd: string, at: string): string | undefined {
  if (expected === actual) return undefined;
  if (typeof expected === "string") {
    const escaped = objectKey("", odd).slice(1);
    const isProse = /statuses|message/.test(at);
    const spellings = isProse ? [escaped, odd, JSON.stringify(odd).slice(1, -1)] : [escaped];
    const pattern = expected
      .split(absent)
      .map((text) => RegExp.escape(text))
      .join(`(?:${spellings.map((text) => RegExp.escape(text)).join("|")})`);
    if (typeof actual === "string" && new RegExp(`^${pattern}$`).test(actual)) return undefined;
  } else if (typeof expected === "object" && expected !== null && typeof actual === "object" && actual !== null) {
    const [left, right] = [expected, actual].map((each) =>
      each instanceof Map || each instanceof Set ? [...each] : each,
    );
    for (const key of new Set([left, right].flatMap((each) => Object.keys(each ?? {})))) {
      const found = difference(valueAt(left, [key]), valueAt(right, [key]), odd, `${at}.${key}`);
      if (found !== undefined) return found;
    }
    return undefined;
  }
  return `${at} is ${JSON.stringify(actual)}, but for a missing object it is ${JSON.stringify(expected)}`;
}

describe("A reference with separators in its text", () => {
  const objects = [...referenceScene, ...healthyObjects].map(admit);
  let cluster: ReturnType<typeof openHealthyCluster>;

  before(() => {
    cluster = openHealthyCluster();
    cluster.apply(objects);
    for (const key of cluster.gateways.keys()) cluster.place(key);
  });

  /** The results of translation with this version of an object. */
  function resultsWith(object: Manifest) {
    cluster.store.apply([toChange(object)]);
    cluster.graph.settle();
    const tables: Readonly<Record<string, Table<unknown>>> = { ...cluster.ir, statuses: cluster.statuses };
    return Object.fromEntries(
      Object.entries(tables).map(([name, table]) => [
        name,
        Object.fromEntries([...table.keys()].map((key) => [key, table.get(key)])),
      ]),
    );
  }

  function tryPlace(object: Manifest, place: Path): void {
    const honest = String(valueAt(object, place));
    const isAllowed = (text: string) => validate(schemaAt(object.kind, place), text).length === 0;
    const drawn = fc.sample(oddTexts(honest), fuzzSettings(6));
    const texts = new Set([...knownSuffixes.map((suffix) => honest + suffix), ...drawn].filter(isAllowed));
    const where = `${nameOf(object)} ${formatPath(place)}`;
    const resolved = resultsWith(object);
    try {
      const missing = resultsWith(withValue(object, place, absent));
      // A caller is an identity, for which no object has to exist.
      if (place.at(-1) === "name" && !place.includes("callers"))
        assert.ok(difference(missing, resolved, honest, ""), `${where} finds nothing`);
      for (const text of texts) {
        const found = difference(missing, resultsWith(withValue(object, place, text)), text, "");
        assert.equal(found, undefined, `${where} is ${JSON.stringify(text)}: ${found}`);
      }
    } finally {
      resultsWith(object);
    }
  }

  for (const kind of Object.keys(storedKinds).filter((each) => each !== "Pod"))
    for (const path of referencesIn(schemaAt(kind, ["spec"]), ["spec"])) {
      if (unresolvedFields.test(`${kind} ${formatPath(path)}`)) continue;
      const uses = objects
        .filter((object) => object.kind === kind)
        .flatMap((object) => placesOf(object, path).map((place) => ({ object, place })));
      const isName = !members.slice(1).includes(String(path.at(-1)));
      if (!isName && uses.length === 0) continue;
      it(`is like that to a missing object in ${kind} ${formatPath(path)}`, () => {
        assert.ok(uses.length > 0, "reference-scene.ts has no such reference");
        // One use for each kind of target.
        const byTarget = Map.groupBy(uses, ({ object, place }) => valueAt(object, [...place.slice(0, -1), "kind"]));
        for (const [use] of byTarget.values()) if (use) tryPlace(use.object, use.place);
      });
    }
});
