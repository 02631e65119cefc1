import assert from "node:assert/strict";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { allowingClass, rules } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, type Standalone, startStandalone } from "../support/standalone.ts";

describe("default Gateways", function () {
  this.timeout(90_000);
  let gateway: Standalone;
  let app: EchoBackend;
  after(() => Promise.all([gateway?.close(), app?.close()]));

  it("get routes only in the namespaces that their class lists", async () => {
    app = await startEchoBackend("app");
    const [ours, theirs] = [await freePort(), await freePort()];
    const asDefault = (port: number, namespace: string) =>
      `${httpGateway(port).replace("team-a", namespace)}\n  defaultScope: All`;
    const route = httpRoute("app", "app.test", rules({ backendRefs: [{ name: "app", port: 80 }] }));
    const base = joinDocuments(
      asDefault(ours, "team-a"),
      asDefault(theirs, "team-b"),
      service("app", [app]),
      route.replace(/parentRefs: .*/, "useDefaultGateways: All"),
    );
    const answers = (port: number, expected: number) =>
      eventually({ port, host: "app.test" }, "/", ({ status }) => status === expected, { withinMs: 60_000 });
    gateway = await startStandalone({ files: { "base.yaml": base, "class.yaml": allowingClass([]) } });
    await answers(ours, 404);

    await gateway.write("class.yaml", allowingClass([], { defaultGateways: { namespaces: ["*"] } }));
    await answers(theirs, 200);

    await gateway.write("class.yaml", allowingClass([], { defaultGateways: { namespaces: ["team-a"] } }));
    const { status } = await gateway.statusWhen("Gateway", "team-b", "gw", (file) =>
      hasCondition(file.status.conditions, "DefaultGateway", "False", "NotAllowed"),
    );
    assert.match(JSON.stringify(status), /allows no default Gateway in namespace team-b/);
    await answers(theirs, 404);
    await answers(ours, 200);
  });
});
