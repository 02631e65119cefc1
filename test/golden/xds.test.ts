// IR in (`xds/*.in.yaml`), Envoy's configuration out (`xds/*.out.yaml`), and Envoy itself accepts it.
import assert from "node:assert/strict";
import type { JsonObject, JsonValue } from "@bufbuild/protobuf";
import type { ConfigurationKey } from "../../operator/src/core/ir/index.ts";
import { createGraph } from "../../operator/src/core/lib/index.ts";
import {
  createXdsTables,
  dumpByType,
  type ResourceType,
  staticConfig,
  xdsResourceTypes,
  type XdsTables,
} from "../../operator/src/xds/index.ts";
import { sharedEntries } from "../../operator/src/xds/filters/index.ts";
import { makeCertificate } from "../support/certificates.ts";
import { brokenRules } from "../support/envoy-rules.ts";
import { refusedByEnvoy } from "../support/envoy-validate.ts";
import { checkGolden, checkOrphans, goldenCases } from "../support/golden.ts";
import { createIrSources, type IrFragment, parseIrFragment } from "../support/ir-fragment.ts";
import { skipWithout } from "../support/needs.ts";

type Input = {
  /** Types of resources that the output shows; all unless given. */
  readonly show?: readonly ResourceType[];
  readonly ir: IrFragment;
};

const isInput = (input: unknown): input is Input => typeof input === "object" && input !== null && "ir" in input;

const cases = goldenCases("xds").map(({ name, input }) => {
  assert.ok(isInput(input), `${name}.in.yaml needs an ir`);
  return { name, input };
});
const proxy: ConfigurationKey = "infra/gw";

function build(fragment: IrFragment): XdsTables {
  const graph = createGraph();
  const { ir, apply } = createIrSources(graph);
  const tables = createXdsTables(graph, ir);
  apply(parseIrFragment(fragment));
  graph.settle();
  return tables;
}

function outputOf(tables: XdsTables, show: readonly ResourceType[]) {
  const problems = [...tables.problems.keys()].sort().map((key) => tables.problems.get(key));
  const shown = show.map((type): [string, readonly JsonValue[]] => [
    type,
    dumpByType(tables, proxy, type).filter(({ name }) => typeof name !== "string" || !sharedEntries.has(name)),
  ]);
  return Object.fromEntries([
    ...shown.filter(([, list]) => list.length > 0),
    ...(problems.length > 0 ? [["problems", problems]] : []),
  ]);
}

const compositeType = "envoy.extensions.filters.http.composite.";
const hasComposite = (resource: JsonObject): boolean => JSON.stringify(resource).includes(compositeType);

describe("golden: xds", function () {
  this.timeout(120_000);

  for (const { name, input } of cases) {
    it(name, () => {
      const { show = xdsResourceTypes, ir } = input;
      // The write timeout is a socket option that other systems lack.
      if (process.platform !== "linux" && JSON.stringify(ir).includes('"writeTimeoutMs"')) skipWithout("Linux");
      const tables = build(ir);
      checkGolden("xds", name, outputOf(tables, show));
      assert.deepEqual(brokenRules(tables), []);
    });
  }

  it("has composite filters in no ECDS resource that may be replaced", () => {
    const published = cases.flatMap(({ input }) => dumpByType(build(input.ir), proxy, "extension"));
    assert.deepEqual(new Set(published.filter(hasComposite).map(({ name }) => name)), new Set(["gatewright.route"]));
    const withSlots = [...sharedEntries].map(([name, content]) => [
      name,
      [false, true].map((hasBackstops) => Buffer.from(content(hasBackstops).value).includes(compositeType)),
    ]);
    assert.deepEqual(Object.fromEntries(withSlots), {
      "gatewright.listener": [false, false],
      "gatewright.route": [true, true],
      // The first yields to the second.
      "gatewright.route.limited": [false, true],
    });
  });

  it("has no outputs left over", () => checkOrphans("xds"));

  it("is accepted by Envoy", async () => {
    assert.ok(cases.length > 0);
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["example.com"] });
    const inlined = (value: JsonValue): JsonValue => {
      if (value === "CERTIFICATE") return certificate;
      if (value === "KEY") return privateKey;
      if (typeof value !== "object" || value === null) return value;
      return Array.isArray(value) ? value.map(inlined) : inlinedObject(value);
    };
    const inlinedObject = (object: JsonObject): JsonObject =>
      Object.fromEntries(Object.entries(object).map(([name, value]) => [name, inlined(value)]));
    const configs = new Map(
      cases.map(({ name, input }) => [name, inlinedObject(staticConfig(build(input.ir), proxy))]),
    );
    assert.deepEqual(Object.fromEntries(await refusedByEnvoy(configs)), {});
  });
});
