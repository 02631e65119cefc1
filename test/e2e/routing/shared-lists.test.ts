// Filters that many hosts have stand once in their route table. Envoy gets the table and the hosts one by one.
import assert from "node:assert/strict";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { type ClientHttp2Session, connect, type IncomingHttpStatusHeader } from "node:http2";
import { join } from "node:path";
import { parseResourceUseKey } from "../../../operator/src/core/ir/index.ts";
import { silentLogger } from "../../../operator/src/core/lib/index.ts";
import type { XdsResource } from "../../../operator/src/core/envoy-facts/index.ts";
import { createAdsServer } from "../../../operator/src/serve/ads/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { patienceMs, until } from "../../support/wait.ts";
import { callAdmin } from "../../../operator/src/serve/envoy/admin.ts";
import { createTranslation } from "../../../operator/src/gatewayapi/index.ts";
import { checkExtension, createXdsTables, xdsResourceTypes } from "../../../operator/src/xds/index.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, startLoad } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { createWorld } from "../../support/translation.ts";
import { type ControlPlane, startControlPlane, startDataPlane, writeKeyModule } from "../support/control-plane.ts";
import { allowingClass, atPath, rules, typedFilter } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { blindCheck, halfRuleFilter } from "../support/poison.ts";

const proxy = "team-a/gw";
const hosts = ["a", "b", "c", "d"];
const app = { backendRefs: [{ name: "app", port: 80 }] };
const gateway = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "gw" }];

type State = {
  readonly on: "Gateway" | "rules";
  /** Each edition of the guard admits a key of its own, beside the one that all admit. */
  readonly edition: number;
  /** A limit that the Gateway has before the guard. */
  readonly isLimited?: true;
  /** A filter of the Gateway that Envoy rejects. */
  readonly isPoisoned?: true;
  readonly settings?: object;
};

const keyOf = (edition: number | "all") => ({ "x-key": `key-of-${edition}` });

/** The guard is so large that four hosts share it. */
function guardOf({ on, edition }: State): string {
  const padding = Array.from({ length: 6 }, (_, digit) => String(digit).repeat(2_000));
  const principals = [keyOf("all")["x-key"], keyOf(edition)["x-key"], ...padding].map((exact) => ({
    header: { name: "x-key", stringMatch: { exact } },
  }));
  const rbac = { rules: { action: "ALLOW", policies: { keys: { permissions: [{ any: true }], principals } } } };
  return typedFilter("guard", {
    filter: "envoy.filters.http.rbac",
    typedConfig: { "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute", rbac },
    ...(on === "Gateway" && { targetRefs: gateway, except: [{ path: { value: "/public" } }] }),
  });
}

async function statusOn(client: ClientHttp2Session, headers: Readonly<Record<string, string>>) {
  const [answer] = (await once(client.request(headers).end().resume(), "response")) as [IncomingHttpStatusHeader];
  return answer[":status"];
}

describe("a list of filters that many hosts share", function () {
  this.timeout(300_000);
  let backend: EchoBackend;
  let started: AsyncDisposableStack;
  let folder: string;
  let port: number;
  let generation = 0;

  before(async () => {
    backend = await startEchoBackend("app");
  });
  after(() => backend.close());
  beforeEach(async () => {
    started = new AsyncDisposableStack();
    [folder, port] = [temporaryFolder("lists"), await freePort()];
    started.defer(() => rm(folder, { recursive: true }));
    await writeKeyModule(folder);
    started.defer((await startDataPlane(folder)).kill);
  });
  afterEach(() => started.disposeAsync());

  function manifests(state: State): string {
    const guarded = { filters: state.on === "rules" ? [filterRef("guard")] : [], ...app };
    const ofHost = rules({ ...atPath("/public"), ...app }, { ...atPath("/admin"), ...guarded }, guarded);
    const limit = { localRateLimit: { requests: 1_000_000, keys: { clientAddress: true } } };
    return joinDocuments(
      allowingClass(["envoy.filters.http.rbac", "envoy.filters.http.header_to_metadata"], state.settings),
      httpGateway(port),
      service("app", [backend]),
      guardOf(state),
      typedFilter("by-address", { ...limit, ...(state.isLimited && { targetRefs: gateway }) }),
      halfRuleFilter + (state.isPoisoned ? `\n  targetRefs: ${JSON.stringify(gateway)}` : ""),
      ...hosts.map((name) => httpRoute(name, `${name}.test`, ofHost)),
    );
  }

  const at = (name: string) => ({ port, host: `${name}.test` });

  /** How often Envoy's route tables have this edition of the guard. */
  async function copiesOf(edition: number): Promise<number> {
    const admin = { socketPath: join(folder, "admin.sock") };
    const dump = await callAdmin(admin, "GET", "/config_dump?resource=dynamic_route_configs", patienceMs);
    return (dump?.body ?? "").split(`"${keyOf(edition)["x-key"]}"`).length - 1;
  }

  async function serve(control: ControlPlane, state: State): Promise<void> {
    await control.apply(manifests(state), ++generation);
    for (const name of hosts)
      await eventually(at(name), "/", ({ status }) => status === 200, { headers: keyOf(state.edition) });
    await until(async () => (await copiesOf(state.edition)) === 1, patienceMs);
    await until(() => control.ads.clients().every(({ isCurrent }) => isCurrent), patienceMs);
  }

  /** Keeps connections open and busy during the edits. */
  async function underLoad(edit: () => Promise<void>): Promise<void> {
    const loads = [
      startLoad(at("a"), "/", { connections: 1 }),
      startLoad(at("b"), "/admin", { connections: 1, headers: keyOf("all") }),
      startLoad(at("d"), "/public", { connections: 1 }),
    ];
    const stop = () => Promise.all(loads.map(async (load) => [...(await load.stop()).keys()]));
    await edit().finally(stop);
    assert.deepEqual(await stop(), [["403"], ["200"], ["200"]]);
  }

  async function start(options: object = {}): Promise<ControlPlane> {
    return started.adopt(await startControlPlane(folder, options), (each) => each.close());
  }

  const forms = {
    "one by one": {},
    "inside their table": { virtualHostDiscovery: { threshold: 100 } },
  };
  for (const [form, settings] of Object.entries(forms))
    it(`stands once, and holds through edits, if Envoy gets the hosts ${form}`, async () => {
      const control = await start();
      await serve(control, { on: "Gateway", edition: 0, settings });
      await underLoad(async () => {
        await serve(control, { on: "Gateway", edition: 1, settings });
        await serve(control, { on: "rules", edition: 2, settings });
        await serve(control, { on: "rules", edition: 3, settings });
        await serve(control, { on: "Gateway", edition: 4, settings, isLimited: true });
        await serve(control, { on: "Gateway", edition: 5, settings });
      });
      assert.equal((await send(at("c"), "/", { headers: keyOf(4) })).status, 403);
      const client = started.adopt(connect(`http://127.0.0.1:${port}`), (each) => each.destroy());
      assert.equal(await statusOn(client, { ":authority": "c.test", ":method": "post", ...keyOf("all") }), 400);
    });

  it("holds through edits that Envoy learns of when it connects again", async () => {
    let control = await start();
    await serve(control, { on: "Gateway", edition: 0 });
    await underLoad(async () => {
      for (const [edition, on] of (["Gateway", "rules", "Gateway"] as const).entries()) {
        await control.close();
        control = await start();
        await serve(control, { on, edition: edition + 1 });
      }
    });
  });

  it("stays in force if Envoy rejects another filter of the list, and only that filter is left out", async () => {
    const control = await start({ checkExtension: blindCheck });
    await serve(control, { on: "Gateway", edition: 0 });
    await underLoad(() => serve(control, { on: "Gateway", edition: 1, isPoisoned: true }));
  });

  it("refuses a connection whose chain cannot run it, after its listener has got a wider hostname", async () => {
    const { certificate: ca, privateKey } = makeCertificate({ dnsNames: ["a.test"] });
    const [control, tlsPort] = [await start(), await freePort()];
    const secret = { type: "kubernetes.io/tls", data: { "tls.crt": btoa(ca), "tls.key": btoa(privateKey) } };
    const listening = (hostname: string) => {
      const listener = {
        name: "tls",
        port: tlsPort,
        protocol: "HTTPS",
        hostname,
        tls: { certificateRefs: [{ name: "tls" }] },
      };
      const both = `${httpGateway(port)}\n  - ${JSON.stringify(listener)}`;
      const all = manifests({ on: "Gateway", edition: 0 }).replace(httpGateway(port), both);
      return control.apply(joinDocuments(all, manifestText("Secret", "tls", secret)), ++generation);
    };
    const isGuarded = (host: string) =>
      eventually({ port: tlsPort, host, tls: { ca, serverName: "a.test" } }, "/", ({ status }) => status === 403);
    await listening("a.test");
    await isGuarded("a.test");
    const client = started.adopt(connect(`https://127.0.0.1:${tlsPort}`, { ca, servername: "a.test" }), (each) =>
      each.destroy(),
    );
    assert.equal(await statusOn(client, { ":authority": "a.test" }), 403);
    await listening("*.test");
    await isGuarded("b.test");
    await until(() => control.ads.clients().every(({ isCurrent }) => isCurrent), patienceMs);
    await isGuarded("b.test");
    assert.equal(await statusOn(client, { ":authority": "b.test" }), 421);
  });

  it("lets no request pass, whichever table a host meets", async () => {
    const ads = started.adopt(createAdsServer({ logger: silentLogger }), (each) => each.close(0));
    await ads.listen(`unix:${join(folder, "ads.sock")}`);
    const resourcesOf = (state: State) => {
      const world = createWorld((graph, inputs) => ({
        xds: createXdsTables(graph, createTranslation(graph, { ...inputs, checkExtension }).ir),
      }));
      world.apply(manifests(state));
      world.place(proxy);
      return xdsResourceTypes.flatMap((type) =>
        [...world.xds[type].keys()].flatMap((key) => {
          const resource: XdsResource | undefined = world.xds[type].get(key);
          return resource ? { type, name: parseResourceUseKey(key).name, resource } : [];
        }),
      );
    };
    const states = [resourcesOf({ on: "Gateway", edition: 0 }), resourcesOf({ on: "Gateway", edition: 1 })];
    states.push(resourcesOf({ on: "rules", edition: 2 }));
    /** The last form is that of the first state without shared lists. */
    function formOf(index: number, wanted: "route" | "virtualHost") {
      const all = states[index % states.length] ?? [];
      const lists = all.find(({ type }) => type === "route")?.resource.compact?.lists ?? assert.fail("no list");
      return all.flatMap(({ type, name, resource }) => {
        if (type !== wanted) return [];
        const body = index < states.length ? (resource.compact?.bodyWith(lists) ?? resource.body) : resource.body;
        // With its compact form, the server would make the host fit the table.
        const { compact: _, ...whole } = resource;
        return { type, name, resource: { ...whole, version: `form-${index}`, body } };
      });
    }
    ads.publish(proxy, states[0] ?? []);
    await eventually(at("a"), "/", ({ status }) => status === 403);
    const load = startLoad(at("b"), "/admin", { connections: 2 });
    started.defer(async () => {
      await load.stop();
    });
    const indexes = [0, 1, 2, 3];
    for (const [table, host] of indexes.flatMap((one) => indexes.map((other) => [one, other] as const))) {
      ads.publish(proxy, [...formOf(table, "route"), ...formOf(host, "virtualHost")]);
      await until(ads.barrier(proxy), patienceMs);
      const expected = table === host || host === states.length ? 200 : 503;
      await eventually(at("a"), "/", ({ status }) => status === expected, { headers: keyOf(host % states.length) });
    }
    assert.deepEqual(new Set((await load.stop()).keys()), new Set(["403", "503"]));
  });
});
