import assert from "node:assert/strict";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { classWith, httpGateway, joinDocuments } from "../support/manifests.ts";
import { startStandalone } from "../support/standalone.ts";

it("standalone mode limits Envoy's heap to 85 % of the memory limit", async function () {
  this.timeout(60_000);
  const [port, admin] = [await freePort(), await freePort()];
  const settings = classWith({ proxy: { resources: { limits: { memory: "200Mi" } } } });
  const files = { "all.yaml": joinDocuments(settings, httpGateway(port)) };
  const gateway = await startStandalone({ files, args: ["--admin-port", String(admin)] });
  try {
    await gateway.outputWhen((text) => text.includes("Envoy is ready"));
    const { body } = await eventually(
      { port: admin, host: "localhost" },
      "/config_dump",
      ({ status }) => status === 200,
    );
    assert.match(body, new RegExp(`"max_heap_size_bytes": "${170 * 2 ** 20}"`));
  } finally {
    await gateway.close();
  }
});

it("standalone mode says which settings of the proxy a running Envoy does not get", async function () {
  this.timeout(60_000);
  const port = await freePort();
  const withProxy = (proxy: object) => joinDocuments(classWith({ proxy }), httpGateway(port));
  const gateway = await startStandalone({ files: { "all.yaml": withProxy({ logLevel: "debug" }) } });
  try {
    await gateway.outputWhen((text) => text.includes("ignores proxy.logLevel") && text.includes("Envoy is ready"));
    assert.doesNotMatch(gateway.output(), /proxy.resources/);
    await gateway.write("all.yaml", withProxy({ logLevel: "debug", resources: { limits: { memory: "200Mi" } } }));
    await gateway.outputWhen((text) => text.includes("restart to apply proxy.resources"));
    assert.equal(gateway.output().match(/ignores proxy.logLevel/g)?.length, 1);
  } finally {
    await gateway.close();
  }
});
