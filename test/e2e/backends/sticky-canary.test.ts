// Who stays on which version with `hashAcrossBackends`, on a real Envoy.
import assert from "node:assert/strict";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { manifestText } from "../../support/manifest.ts";
import { configObject } from "../support/config-objects.ts";
import { allowingClass, rules } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const names = ["a", "b", "c"] as const;
/** The backends of each host. No Service has a name that begins with `lost`, and the class does not allow that of `lua`. */
const hosts = {
  whole: ["a", "b", "c"],
  first: ["lost", "b", "c"],
  middle: ["a", "lost", "c"],
  last: ["a", "b", "lost"],
  ends: ["lost", "b", "lost-too"],
  two: ["lost", "lost-too", "c"],
  refused: ["lost", "lua", "c"],
  cached: ["lost", "b", "c"],
  login: ["a", "b", "c"],
  listener: ["a", "b", "c"],
};

const onRoute = (name: string, spec: object) =>
  configObject("HTTPFilter", name, { targetRefs: [{ kind: "HTTPRoute", name }], ...spec });

describe("a sticky canary", function () {
  this.timeout(60_000);
  let gateway: Standalone;
  let port: number;
  let pods: readonly HttpServer[];
  let requests = 0;

  before(async () => {
    pods = await Promise.all(
      names.map((name) =>
        startHttpServer((_, response) => {
          requests++;
          response.writeHead(200, { "cache-control": "public, max-age=600" }).end(name);
        }),
      ),
    );
    port = await freePort();
    const loadBalancing = {
      algorithm: "Maglev",
      hashBy: [{ type: "Header", name: "X-User" }],
      hashAcrossBackends: true,
    };
    const basicAuth = { usersFrom: { name: "users" }, forwardUserHeader: "x-user" };
    const stringData = { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" };
    const objects = [
      `${httpGateway(port)}\n  - {name: own, port: ${port}, protocol: HTTP, hostname: listener}`,
      ...[...names, "lua"].map((name, index) => service(name, pods.slice(index % 3, (index % 3) + 1))),
      configObject("ServicePolicy", "sticky", { targetRefs: names.map((name) => ({ name })), loadBalancing }),
      ...Object.entries(hosts).map(([host, backends]) => {
        const backendRefs = backends.map((name, index) => ({ name, port: 80, weight: [20, 50, 30][index] }));
        return httpRoute(host, host, rules({ backendRefs }));
      }),
      configObject("HTTPFilter", "lua", {
        targetRefs: [{ name: "lua" }],
        lua: { inlineCode: "function envoy_on_request() end" },
      }),
      onRoute("cached", { cache: {} }),
      onRoute("login", { basicAuth }),
      configObject("HTTPFilter", "listener", {
        targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "own" }],
        basicAuth,
      }),
      manifestText("Secret", { name: "users", namespace: "team-a" }, { stringData }),
    ];
    gateway = await startStandalone({
      files: { "class.yaml": allowingClass([]), "all.yaml": joinDocuments(...objects) },
    });
    for (const name of names)
      await eventually({ port, host: "whole" }, "/", ({ body }) => body === name, { withinMs: 30_000 });
  });

  after(async () => {
    await gateway?.close();
    for (const pod of pods) pod.close();
  });

  /** The backend that answers each of 60 users, or else the status. */
  const versionsAt = (host: string): Promise<readonly string[]> =>
    Promise.all(
      Array.from({ length: 60 }, async (_, user) => {
        const { status, body } = await send({ port, host }, `/${user}`, { headers: { "x-user": `user-${user}` } });
        return status === 200 ? body : String(status);
      }),
    );

  for (const host of ["first", "middle", "last", "ends", "two", "refused"] as const)
    it(`fails only the users of invalid backends: ${hosts[host].join(", ")}`, async () => {
      const before = await versionsAt("whole");
      assert.deepEqual(new Set(before), new Set(names));
      assert.deepEqual(
        await versionsAt(host),
        before.map((name) => (hosts[host].includes(name) ? name : "500")),
      );
    });

  it("keeps the cache of the backends after an invalid one", async () => {
    const [first, before] = [await versionsAt("cached"), requests];
    assert.deepEqual(new Set(first), new Set(["500", "b", "c"]));
    assert.deepEqual(await versionsAt("cached"), first);
    assert.equal(requests, before);
  });

  for (const host of ["login", "listener"])
    it(`warns that it cannot hash the user whom a filter names: ${host}`, async () => {
      const headers = { authorization: `Basic ${btoa("ann:secret")}` };
      const answers = await Promise.all(Array.from({ length: 60 }, () => send({ port, host }, "/", { headers })));
      assert.deepEqual(new Set(answers.map(({ status }) => status)), new Set([200]));
      assert.ok(new Set(answers.map(({ body }) => body)).size > 1);
      const statusOf = async (name: string) =>
        JSON.stringify(await gateway.statusWhen("HTTPRoute", "team-a", name, () => true));
      assert.match(
        await statusOf(host),
        new RegExp(`is chosen before HTTPFilter team-a/${host} sets the header x-user`),
      );
      assert.doesNotMatch(await statusOf("whole"), /is chosen before/);
    });
});
