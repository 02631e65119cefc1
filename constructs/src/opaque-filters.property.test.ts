// Puts undefined, NaN, null and a Lazy into each field of the manual's opaque filters.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { DescMessage } from "@bufbuild/protobuf";
import { Lazy } from "cdk8s";
import fc from "fast-check";
import { parseAllDocuments } from "yaml";
import { fuzzSettings } from "../../test/support/fuzz.ts";
import { Findings, Routing } from "./assertions.ts";
import * as gw from "./index.ts";
import { camelCase, isPlain, partsOf, valueAt } from "./json.ts";
import { chartIn, named, serve, strictApp } from "./testing/apps.ts";

type Spec = { readonly filter: string; readonly typedConfig: { readonly "@type": string } };

const pages = new URL("../../docs/reference/filters/", import.meta.url);
const documented: readonly Spec[] = readdirSync(pages)
  .flatMap((page) => [...readFileSync(new URL(page, pages), "utf8").matchAll(/^```yaml.*\n([^`]*)^```/gm)])
  .flatMap(([, text = ""]) => parseAllDocuments(text).map((document) => document.toJS()?.spec))
  .filter((spec) => spec?.typedConfig !== undefined);

const header = { name: "x-key", string_match: { exact: "secret" } };
const rbac = (action: string, principal: object) => ({
  filter: "envoy.filters.http.rbac",
  typedConfig: {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute",
    rbac: { rules: { action, policies: { key: { permissions: [{ any: true }], principals: [principal] } } } },
  },
});
/** These refuse a request with a wrong key. */
const guards: readonly Spec[] = [rbac("ALLOW", { header }), rbac("ALLOW", { and_ids: { ids: [{ header }] } })];

async function schemaOf({ typedConfig }: Spec): Promise<DescMessage> {
  const name = typedConfig["@type"].replace(/.*\//, "");
  const folder = new URL(
    `../../crd-types/src/generated/proto/${name.split(".").slice(0, -1).join("/")}/`,
    import.meta.url,
  );
  const modules = await Promise.all(readdirSync(folder).map((file) => import(new URL(file, folder).href)));
  const schemas = modules.flatMap((module): DescMessage[] => Object.values(module));
  return schemas.find(({ typeName }) => typeName === name) ?? assert.fail(name);
}

function synthesize(filter: () => gw.FilterConfig) {
  const app = strictApp();
  const chart = chartIn(app, "demo");
  try {
    const own = new gw.HttpFilter(chart, "own", { ...named("own"), filter: filter() });
    const parents = [new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http() } })];
    new gw.HttpRoute(chart, "site", { parents, rules: [{ filters: [own], backends: [serve(chart, "app")] }] });
    const errors = Findings.of(app).filter(({ severity }) => severity === "error");
    return { app, errors: errors.map(({ field, message }) => `${field}: ${message}`).join("\n"), output: own.toJson() };
  } catch (error) {
    return { app, errors: String(error), output: undefined };
  }
}

const leftOut = Symbol("left out");

function replaced(whole: unknown, target: string, value: unknown, at = ""): unknown {
  if (at === target) return value;
  if (Array.isArray(whole)) return whole.map((item, index) => replaced(item, target, value, `${at}[${index}]`));
  if (!isPlain(whole)) return whole;
  const fields = Object.entries(whole).map(([key, inner]) => [key, replaced(inner, target, value, `${at}.${key}`)]);
  return Object.fromEntries(fields.filter(([, inner]) => inner !== leftOut));
}

const cases = [...documented, ...guards].flatMap((spec) =>
  partsOf(spec.typedConfig, "")
    .filter(({ field }) => field !== "" && field !== ".@type")
    .flatMap((part) =>
      (["undefined", "NaN", "null", "Lazy"] as const).flatMap((slip) =>
        (["plain", "FilterConfig.of"] as const).map((form) => ({ spec, ...part, slip, form })),
      ),
    ),
);

async function attempt({ spec, field, value, slip, form }: (typeof cases)[number]): Promise<void> {
  const schema = await schemaOf(spec);
  const { "@type": type, ...config } = spec.typedConfig;
  const { backendRef, valuesFrom } = spec as gw.FilterConfig;
  const options = { ...(backendRef && { backendRef }), ...(valuesFrom && { valuesFrom }) };
  const withValue = (given: unknown) =>
    synthesize(() => {
      const changed = replaced(config, field, given) as object;
      return form === "plain"
        ? { filter: spec.filter, ...options, typedConfig: { "@type": type, ...changed } }
        : gw.FilterConfig.of(schema, changed, options);
    });
  const slips = { undefined, NaN, null: null, Lazy: Lazy.any({ produce: () => value }) };
  const { app, errors, output } = withValue(slips[slip]);
  const title = `${slip} in ${spec.filter} ${field}, as ${form}: ${errors}`;
  const right = withValue(slip === "Lazy" || field.endsWith("]") ? value : leftOut);
  if (slip === "Lazy") return assert.deepEqual([errors, output], [right.errors, right.output], title);
  // An error for a missing field is as clear as it is for YAML without the field.
  const isLikeOmission = slip !== "NaN" && !field.endsWith("]") && errors === right.errors;
  const name = camelCase(/(\w+)(\[\d+\])*$/.exec(field)?.[1] ?? "");
  if (!isLikeOmission && camelCase(errors).includes(name)) return;
  const isWritten = slip === "null" && valueAt(output, `spec.typedConfig${field}`) === null;
  assert.ok(isWritten || (isLikeOmission && isDeepStrictEqual(output, right.output)), title);
  if (errors === "" && guards.includes(spec))
    assert.equal(Routing.of(app).request("http://a.io/", { headers: { "x-key": "wrong" } }).status, 403, title);
}

describe("undefined, NaN, null or a Lazy in a field of an opaque filter", () => {
  it("gives the right output, or an error that names the field", async () => {
    assert.ok(documented.length > 15);
    const { numRuns, seed } = fuzzSettings(100);
    const length = Math.min(numRuns, cases.length);
    const some = fc.shuffledSubarray(cases, { minLength: length, maxLength: length });
    for (const each of fc.sample(some, { seed, numRuns: 1 }).flat()) await attempt(each);
  });
});
