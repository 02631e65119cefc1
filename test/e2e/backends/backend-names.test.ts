// A failing DNS name affects no other backend.
import assert from "node:assert/strict";
import { type DnsServer, resolverAt, startDnsServer } from "../../support/dns-server.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { type ControlPlane, type DataPlane, startControlPlane, startDataPlane } from "../support/control-plane.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";

describe("external names as backends", function () {
  this.timeout(120_000);
  let folder: string;
  let port: number;
  let dns: DnsServer;
  let backend: EchoBackend;
  let control: ControlPlane;
  let data: DataPlane;

  const route = (name: string, to = name) =>
    httpRoute(
      name,
      `${name}.example.com`,
      `  rules: [{backendRefs: [{name: ${to}, port: ${to === name ? backend.port : 80}}]}]`,
    );
  const named = (name: string, hostname: string) =>
    joinDocuments(
      `apiVersion: v1\nkind: Service\nmetadata: {name: ${name}, namespace: team-a}\nspec: {type: ExternalName, externalName: ${hostname}}`,
      route(name),
    );
  const says = (name: string, status: number) =>
    eventually({ port, host: `${name}.example.com` }, "/", (answer) => answer.status === status);
  const startEnvoy = () =>
    startDataPlane(folder, {
      alter: resolverAt(dns.port),
      // The search domains of a pod.
      env: { LOCALDOMAIN: "team-a.svc.cluster.local svc.cluster.local", RES_OPTIONS: "ndots:5" },
    });

  beforeEach(async () => {
    folder = temporaryFolder("names");
    port = await freePort();
    dns = await startDnsServer();
    backend = await startEchoBackend("one");
    data = await startEnvoy();
    control = await startControlPlane(folder);
    await control.apply(joinDocuments(gatewayClass, httpGateway(port), service("one", [backend]), route("app", "one")));
    await says("app", 200);
  });

  afterEach(async () => {
    await data.kill();
    await control.close();
    await backend.close();
    await dns.close();
  });

  it("delay neither other routes nor Envoy's start while DNS is silent", async () => {
    dns.answers.set("db.example.net", "silence");
    await control.apply(named("silent", "db.example.net"));
    await says("silent", 503);
    await control.apply(joinDocuments(service("two", [backend]), route("other", "two")));
    await says("other", 200);
    assert.ok(dns.asked.has("db.example.net"));
    await data.kill();
    data = await startEnvoy();
    await says("other", 200);
    await says("silent", 503);
  });

  for (const failure of ["NXDOMAIN", "SERVFAIL"] as const)
    it(`are served as soon as they can be resolved, after ${failure}`, async () => {
      dns.answers.set("late.example.net", failure);
      await control.apply(named("late", "late.example.net"));
      await says("late", 503);
      dns.answers.set("late.example.net", "127.0.0.1");
      await eventually({ port, host: "late.example.com" }, "/", ({ status }) => status === 200, { withinMs: 40_000 });
      dns.answers.set("late.example.net", failure);
      assert.equal((await send({ port, host: "late.example.com" }, "/")).status, 200, "what was known last holds");
    });

  it("are not resolved if the class forbids them or they point into the cluster", async () => {
    for (const name of ["api.example.net", "db.other.svc.cluster.local", "localhost"])
      dns.answers.set(name, "127.0.0.1");
    await control.apply(
      joinDocuments(
        named("inside", "db.other.svc.cluster.local"),
        named("self", "localhost"),
        named("public", "api.example.net"),
      ),
    );
    await says("public", 200);
    await says("inside", 500);
    await says("self", 500);
    const parameters = "{group: config.aether.io, kind: MeshConfig, name: mesh, namespace: gatewright-system}";
    await control.apply(
      joinDocuments(
        gatewayClass.replace("spec: {", `spec: {parametersRef: ${parameters}, `),
        "apiVersion: config.aether.io/v1\nkind: MeshConfig\nmetadata: {name: mesh, namespace: gatewright-system}\nspec: {backends: {externalNames: Deny}}",
      ),
    );
    await says("public", 500);
    await says("app", 200);
    assert.deepEqual([...dns.asked], ["api.example.net"]);
  });

  it("are whole names: search domains would lead to Services of the cluster", async () => {
    await control.apply(named("short", "db.other.example"));
    await says("short", 503);
    assert.deepEqual([...dns.asked], ["db.other.example"]);
  });
});
