// Standalone mode and the commands have the behaviour of a cluster, without being told.
import assert from "node:assert/strict";
import { runCli } from "../../../operator/src/commands/cli/program.ts";
import { captureIo } from "../../support/capture-io.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { makeSigningKey } from "../../support/key-provider.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { to } from "../support/case-gateway.ts";
import { rules, typedFilter } from "../support/filters.ts";
import { classWith, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const inlineCode = `function envoy_on_request(handle)
  if not handle:headers():get("x-key") then handle:respond({[":status"] = "401"}, "") end
end`;

const guardOfService = joinDocuments(
  httpRoute("files", "files.test", rules(to("app"))),
  manifestText("TrafficExtension", "deny", {
    spec: { targetRefs: [{ group: "", kind: "Service", name: "app" }], phase: "AUTHN", lua: { inlineCode } },
  }),
);

const provider = { name: "main", issuer: "https://id.test", audiences: ["shop"] };
const keysFrom = { kind: "ConfigMap", name: "keys", key: "jwks.json" };

/** The rule asks for a claim before the filter that verifies the token. */
const claimBeforeToken = joinDocuments(
  manifestText("ConfigMap", "keys", { data: { "jwks.json": JSON.stringify({ keys: [makeSigningKey("a").jwk] }) } }),
  typedFilter("token", { jwt: { providers: [{ ...provider, keysFrom }] } }),
  typedFilter("admins", { rbac: { policies: [{ name: "a", principals: [{ claim: { name: "role", value: "a" } }] }] } }),
  httpRoute("shop", "shop.test", rules({ filters: ["admins", "token"].map(filterRef), ...to("app") })),
);

describe("the default settings, with real traffic", function () {
  this.timeout(120_000);
  let [port, objects] = [0, ""];
  let backend: EchoBackend;
  let gateway: Standalone;
  before(async () => {
    [port, backend] = [await freePort(), await startEchoBackend("app")];
    objects = joinDocuments(httpGateway(port), service("app", [backend]), claimBeforeToken);
    const settings = { trafficExtensions: { luaNamespaces: ["team-a"] }, extensionFilters: { ordering: "Fixed" } };
    gateway = await startStandalone({
      files: { "all.yaml": joinDocuments(classWith(settings), objects, guardOfService) },
    });
    await eventually({ port, host: "files.test" }, "/", ({ status }) => status === 200, { headers: { "x-key": "1" } });
  });
  after(async () => {
    await gateway.close();
    await backend.close();
  });

  it("run the guard of a Service at the Gateway", async () =>
    assert.equal((await send({ port, host: "files.test" }, "/")).status, 401));

  it("pass an escaped slash on as it was sent", async () => {
    const options = { method: "DELETE", headers: { "x-key": "1" } };
    assert.equal((await send({ port, host: "files.test" }, "/files/a%2Fb", options)).echo?.path, "/files/a%2Fb");
  });

  it("close a rule that cannot run as written, even if the class states Fixed, and warn of that value", async () => {
    assert.equal((await send({ port, host: "shop.test" }, "/")).status, 500);
    await gateway.outputWhen((text) => /spec.extensionFilters.ordering: \S*Fixed\S* has no effect/.test(text));
  });

  it("let check and exposure report that rule in files without a class", async () => {
    const [checked, exposed] = [captureIo(objects), captureIo(objects)];
    assert.equal(await runCli(["check", "-"], checked), 1);
    assert.match(checked.written(), /error: HTTPRoute team-a\/shop .*IncompatibleFilters/);
    await runCli(["exposure", "-"], exposed);
    assert.match(exposed.written(), /500 \(IncompatibleFilters\)/);
  });
});
