// Envoy accepts the configuration for any IR whose values have the syntax that translation ensures.
import assert from "node:assert/strict";
import fc from "fast-check";
import { createGraph, Sensitive } from "../../operator/src/core/lib/index.ts";
import { createXdsTables, staticConfig } from "../../operator/src/xds/index.ts";
import { arbitraryIr } from "../support/arbitrary-ir.ts";
import { makeCertificate } from "../support/certificates.ts";
import { brokenRules } from "../support/envoy-rules.ts";
import { refusedByEnvoy, type StaticConfig } from "../support/envoy-validate.ts";
import { createIrSources, type IrFragment } from "../support/ir-fragment.ts";

const proxy = "infra/gw";

function configOf(fragment: IrFragment): StaticConfig {
  const graph = createGraph();
  const { ir, apply } = createIrSources(graph);
  const tables = createXdsTables(graph, ir);
  apply(fragment);
  graph.settle();
  assert.deepEqual(brokenRules(tables), []);
  return staticConfig(tables, proxy);
}

describe("xDS of any IR", function () {
  this.timeout(120_000);

  it("is accepted by Envoy", async () => {
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["example.com"] });
    const secret = { name: "team-a/cert", certificateChain: certificate, privateKey: new Sensitive(privateKey) };
    const seed = Number(process.env["FUZZ_SEED"] ?? 722_970_043);
    const fragments = fc.sample(arbitraryIr(secret), { numRuns: 100, seed });
    const configs = new Map(fragments.map((fragment, index) => [`${index} of seed ${seed}`, configOf(fragment)]));
    assert.deepEqual(Object.fromEntries(await refusedByEnvoy(configs)), {});
  });
});
