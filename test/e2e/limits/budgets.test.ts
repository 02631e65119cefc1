// A real Envoy refuses the requests of routes that are too costly, and serves those of their neighbours.
import assert from "node:assert/strict";
import { pageOf, range, routeOf, ruleOf, sharedGateway } from "../../support/costly-objects.ts";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { joinDocuments, service } from "../support/manifests.ts";
import { startStandalone } from "../support/standalone.ts";

const textOf = (objects: readonly object[]) => joinDocuments(...objects.map((each) => JSON.stringify(each)));

describe("The budget of a namespace, with real traffic", function () {
  this.timeout(120_000);

  it("gives no request of a refused route to another rule, and serves the route under a higher budget", async () => {
    const [backend, port] = [await startEchoBackend("app"), await freePort()];
    const target = { port, host: "0.test" };
    const routes = [
      routeOf("rest", [target.host], [ruleOf("/")], { namespace: "team-b" }),
      routeOf(
        "pages",
        [target.host],
        range(8, (at) => ruleOf(`/page${at}`, "page")),
      ),
      routeOf(
        "wide",
        range(16, (at) => `${at}.test`),
        range(16, (at) => ruleOf(`/wide/${at}`, "page")),
      ),
      routeOf(
        "slow",
        [target.host],
        range(16, (at) => ruleOf(`/slow${at}${"/.{1,999}".repeat(4)}`)),
      ),
    ];
    const files = {
      "class.yaml": textOf(sharedGateway("1Mi", port)),
      "teams.yaml": joinDocuments(textOf([pageOf(60_000), ...routes]), service("app", [backend], "team-b")),
    };
    const gateway = await startStandalone({ files });
    try {
      await gateway.outputWhen((text) => text.includes("budget of"));
      await eventually(target, "/", ({ status }) => status === 200, { withinMs: 30_000 });
      for (const path of ["/page3", "/page3;x/y", "/wide/7", "/slow2/a/b/c/d"])
        assert.equal((await send(target, path)).status, 500, path);
      for (const path of ["/page9", "/wider", "/slow2/a"]) assert.equal((await send(target, path)).status, 200, path);
      await gateway.write("class.yaml", textOf(sharedGateway("8Mi", port)));
      await eventually(target, "/page3", ({ status }) => status === 503, { withinMs: 30_000 });
    } finally {
      await gateway.close();
      await backend.close();
    }
  });
});
