import assert from "node:assert/strict";
import { managementPort } from "../../../operator/src/cluster/infra/index.ts";
import { send } from "../../support/http-client.ts";
import { waitFor } from "../clients.ts";
import { configure, install, replacePods } from "../installation.ts";
import { outcomesDuring } from "../load.ts";
import { envoyPods, envoys, openShop, shop } from "../shop.ts";

/** The settings that `openShop()` gives the pods, so that adding another one replaces none. */
async function standingSettings() {
  const [pod] = await envoyPods();
  return { drainSeconds: 15, podAnnotations: { config: pod?.metadata?.annotations?.["config"] } };
}

describe("split-tables", () => {
  before(() => install());

  it("reach a running Envoy and a new one, and no request fails", async () => {
    const target = await openShop();
    const [pod] = await envoyPods();
    const address = pod?.status?.podIP ?? "";
    const hasParts = async (at: string) =>
      (await send({ address: at, port: managementPort, host: "envoy" }, "/stats/prometheus")).body.includes("+part-");
    const proxy = { ...(await standingSettings()), splitRouteTables: { minHosts: 0 } };
    const split = async () => {
      await configure({ proxy });
      await waitFor("Envoy to load the parts", () => hasParts(address));
    };
    assert.deepEqual(await outcomesDuring(split, target), ["200"]);
    assert.deepEqual(await outcomesDuring(() => replacePods(shop, envoys), target), ["200"]);
    assert.ok(await hasParts((await envoyPods())[0]?.status?.podIP ?? ""));
  });
});
