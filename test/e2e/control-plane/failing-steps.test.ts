// What a real Envoy does while a step of translation throws. test/feature/failing-steps.long.test.ts tries every step.
import assert from "node:assert/strict";
import { Agent } from "node:http";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { failingGraph } from "../../support/failing-steps.ts";
import { freePort } from "../../support/free-port.ts";
import { send } from "../../support/http-client.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import { type ControlPlane, type DataPlane, startControlPlane, startDataPlane } from "../support/control-plane.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";

const rule = (path: string) => `  rules: [{matches: [{path: {value: ${path}}}], backendRefs: [{name: one, port: 80}]}]`;
const login = (target: string) => `
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: login, namespace: team-a}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: ${target}}]
  basicAuth: {usersFrom: {name: users}}`;
const users = `
apiVersion: v1
kind: Secret
metadata: {name: users, namespace: team-a}
data: {.htpasswd: ${btoa("ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=")}}`;

describe("Envoy, while a step of translation throws", function () {
  this.timeout(60_000);
  let [port, edits] = [0, 0];
  let broken: RegExp | undefined;
  let folder: string;
  let backend: EchoBackend;
  let control: ControlPlane;
  let data: DataPlane;
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });

  const all = (guarded: string) =>
    joinDocuments(
      gatewayClass,
      httpGateway(port),
      service("one", [backend]),
      users,
      login(guarded),
      httpRoute("admin", "www.example.com", rule("/admin")),
      httpRoute("home", "www.example.com", rule("/")),
      httpRoute("rest", "*.example.com", rule("/")),
    );
  const apply = (guarded: string) => control.apply(all(guarded), ++edits);
  const start = async () => {
    const createGraph = failingGraph(({ table, key }) => broken?.test(`${table}: ${key}`) === true);
    control = await startControlPlane(folder, { createGraph });
  };

  /** The statuses of the guarded rule, of its host's other route, and of another host. 0: no connection. */
  async function statuses(): Promise<string> {
    const found: number[] = [];
    for (const [host, path] of [
      ["www", "/admin"],
      ["www", "/"],
      ["other", "/"],
    ] as const)
      found.push(
        await send({ port, host: `${host}.example.com` }, path, { agent }).then(
          ({ status }) => status,
          () => 0,
        ),
      );
    return found.join(" ");
  }
  function answers(expected: RegExp): Promise<void> {
    let last = "";
    return until(
      async () => expected.test((last = await statuses())),
      undefined,
      () => last,
    );
  }

  before(async () => {
    [folder, port, backend] = [temporaryFolder(""), await freePort(), await startEchoBackend("one")];
    await start();
    data = await startDataPlane(folder);
  });
  after(async () => {
    agent.destroy();
    await data.kill();
    await control.close();
    await backend.close();
  });

  const gatewayClosed = /^(500|0) (500|0) (500|0)$/;
  for (const [step, expected] of [
    [/^rules: team-a\/admin/, /^500 200 200$/],
    [/^filtersNamingRoute: team-a\/login/, /^500 200 200$/],
    [/^virtualHosts: .*www/, /^500 500 200$/],
    [/^xds virtualHost builds: .*www/, /^500 500 200$/],
    [/^gateways: /, gatewayClosed],
  ] as const)
    it(`refuses the newly guarded requests, and recovers: ${step.source}`, async () => {
      await apply("nothing");
      await answers(/^200 200 200$/);
      broken = step;
      await apply("admin");
      await answers(expected);
      assert.deepEqual(control.reconciler.refusals(), []);
      broken = undefined;
      await apply("admin");
      await answers(/^401 200 200$/);
    });

  it("loses the open route of an earlier replica if the Gateway fails at the start", async () => {
    await apply("nothing");
    await answers(/^200 200 200$/);
    await control.close();
    broken = /^ownGateways: /;
    await start();
    await apply("admin");
    await answers(gatewayClosed);
    broken = undefined;
    await apply("admin");
    await answers(/^401 200 200$/);
  });
});
