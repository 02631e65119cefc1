// The filters of examples/production on a wildcard HTTPS listener whose route table is split, on a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { get } from "node:http";
import { connect } from "node:http2";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { mock } from "node:test";
import { parseAllDocuments } from "yaml";
import { partKeyOf } from "../../../operator/src/core/ir/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, startLoad } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import {
  changesOf,
  type ControlPlane,
  type DataPlane,
  startControlPlane,
  startDataPlane,
  writeKeyModule,
} from "../support/control-plane.ts";
import { rules, typedFilter } from "../support/filters.ts";
import { classWith, httpRoute, joinDocuments, service } from "../support/manifests.ts";

const names = Array.from({ length: 2_200 }, (_, index) => `r${index}.example.com`);
/** Hosts in different parts. */
const [a = "", b = "", c = "", d = ""] = new Map(
  names.slice(0, 100).map((host) => [partKeyOf(host, 16), host]),
).values();
/** With these, the table has enough hosts to be split. */
const neighbours = names.slice(-100);
const guest = "guest.example.com";
const login = { authorization: `Basic ${btoa("admin:secret")}` };
const targetRefs = [{ kind: "Gateway", name: "gw", sectionName: "https" }];
const perClient = { ipv6PrefixLength: 64 };

const route = (name: string, host: string, ...filters: readonly object[]) =>
  httpRoute(name, host, rules({ filters, backendRefs: [{ name: "app", port: 80 }] }));
const ofGuest = (...documents: string[]) =>
  joinDocuments(...documents)
    .replaceAll("team-a", "guest")
    .replace("{name: gw}", "{name: gw, namespace: team-a}");
const example = (file: string) => readFile(new URL(`../../../examples/production/${file}`, import.meta.url), "utf8");

/** The example's filters and settings, for the Gateway of these tests. */
async function productionObjects(): Promise<readonly string[]> {
  const yaml = joinDocuments(await example("filter.yaml"), await example("settings.yaml"));
  return parseAllDocuments(yaml).map((document) => {
    const { stringData, ...object } = document.toJS();
    object.metadata.namespace = "team-a";
    if (object.kind === "HTTPFilter") object.spec.targetRefs = targetRefs;
    if (stringData) object.data = { ".htpasswd": btoa(stringData[".htpasswd"]) };
    return JSON.stringify(object);
  });
}

describe("a listener's local limit beside a split route table", function () {
  this.timeout(120_000);
  const folder = temporaryFolder("split");
  let backend: EchoBackend;
  let control: ControlPlane;
  let envoy: DataPlane;
  let port: number;
  let ca: string;
  let generation = 0;

  const apply = (...documents: string[]) => control.apply(joinDocuments(...documents), ++generation);
  /** Each client has an address of its own on loopback. */
  const target = (host: string, client: number) => ({ port, host, from: `127.0.0.${client}`, tls: { ca } });
  async function statuses(
    client: number,
    hosts: readonly string[],
    headers: Record<string, string> = login,
    path = "/",
  ) {
    const all = [];
    for (const host of hosts) all.push((await send(target(host, client), path, { headers })).status);
    return all;
  }
  async function counters(filter: string): Promise<readonly number[]> {
    const options = { socketPath: join(folder, "admin.sock"), path: `/stats?filter=${filter}` };
    const [response] = await once(get(options), "response");
    return [...(await text(response)).matchAll(/: (\d+)$/gm)].map(([, count]) => Number(count));
  }
  const total = async (filter: string) => (await counters(filter)).reduce((sum, count) => sum + count, 0);
  const partLoads = "part-.*config_reload$";
  const refusals = () => total("http_filter.http_local_rate_limit.rate_limited");
  const isCurrent = () => control.ads.clients().every((client) => client.isCurrent);
  /** Waits until new connections get a table with so many parts. */
  async function untilParts(count: 0 | 16 | 256): Promise<void> {
    assert.equal(control.reconciler.ir.routeTables.get(`team-a/gw|${port}|https`)?.split?.parts ?? 0, count);
    await until(async () => isCurrent() && (await total("total_listeners_warming")) === 0, 60_000);
  }

  async function setLimit(limit: object, more = {}): Promise<void> {
    await apply(typedFilter("limit", { targetRefs, localRateLimit: { per: "1h", ...limit }, ...more }));
    await untilParts(16);
  }

  before(async () => {
    [backend, port] = [await startEchoBackend("app"), await freePort()];
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["*.example.com"] });
    ca = certificate;
    const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
    const listener = { name: "https", port, protocol: "HTTPS", hostname: "*.example.com" };
    const spec = {
      gatewayClassName: "gatewright",
      infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "web" } },
      listeners: [
        { ...listener, tls: { certificateRefs: [{ name: "tls" }] }, allowedRoutes: { namespaces: { from: "All" } } },
      ],
    };
    await writeKeyModule(folder);
    control = await startControlPlane(folder);
    await apply(
      classWith(),
      ...(await productionObjects()),
      manifestText("Secret", "tls", { type: "kubernetes.io/tls", data }),
      manifestText("Gateway", "gw", { spec }),
      service("app", [backend]),
      ...[a, b, c, d, ...neighbours].map((host) => route(host, host)),
      ofGuest(service("app", [backend]), typedFilter("own", { localRateLimit: { requests: 99 } }), route("app", guest)),
    );
    envoy = await startDataPlane(folder);
    await eventually(target(a, 1), "/", ({ status }) => status === 200, { headers: login, withinMs: 60_000 });
  });

  after(async () => {
    await envoy?.kill();
    await control?.close();
    await backend.close();
  });

  it("lets Envoy load one part for a new route", async () => {
    assert.equal((await counters(partLoads)).length, 16);
    const earlier = await total(partLoads);
    await apply(route("new", "new.example.com"));
    const headers = { ...login, "accept-encoding": "gzip" };
    const answer = await eventually(target("new.example.com", 1), "/", ({ status }) => status === 200, { headers });
    assert.deepEqual([answer.headers["content-encoding"], (await total(partLoads)) - earlier], ["gzip", 1]);
  });

  it("has one count for each client in all parts, and reports each request once", async () => {
    await setLimit({ requests: 3, perClient });
    const allowed = () => total("http_filter.http_local_rate_limit.ok");
    const [earlier, allowedEarlier] = [await refusals(), await allowed()];
    assert.deepEqual(await statuses(2, [a, b, guest, c, a, "no.example.com"]), [200, 200, 200, 429, 429, 429]);
    assert.deepEqual(await statuses(3, [a, a, a, a]), [200, 200, 200, 429]);
    assert.ok(Number((await send(target(d, 2), "/")).headers["retry-after"]) <= 1200);
    assert.deepEqual([(await refusals()) - earlier, (await allowed()) - allowedEarlier], [5, 6]);
  });

  it("runs before the login, and so counts failed attempts", async () => {
    assert.deepEqual(await statuses(4, [a, b, c, d], {}), [401, 401, 401, 429]);
    assert.deepEqual(await statuses(5, [d]), [200]);
  });

  it("keeps its count while another namespace edits a part", async () => {
    assert.deepEqual(await statuses(6, [a, b, c]), [200, 200, 200]);
    await apply(ofGuest(route("app", `${guest}", "added.example.com`)));
    await untilParts(16);
    assert.deepEqual(await statuses(6, ["added.example.com", guest, a]), [429, 429, 429]);
    assert.deepEqual(await statuses(7, ["added.example.com", guest, a, b]), [200, 200, 200, 429]);
  });

  it("applies an edit to an open connection", async () => {
    const session = connect(`https://127.0.0.1:${port}`, { ca, servername: a });
    async function ask(host: string): Promise<unknown> {
      const [headers] = await once(session.request({ ":authority": host, ...login }).resume(), "response");
      return headers[":status"];
    }
    try {
      assert.equal(await ask(a), 200);
      await setLimit({ requests: 1, status: 503 });
      assert.deepEqual([await ask(a), await ask(b)], [200, 503]);
    } finally {
      session.destroy();
    }
  });

  it("neither counts nor refuses excepted requests and exempt clients", async () => {
    const except = [{ path: { type: "Exact", value: "/healthz" } }, { hostnames: [d] }];
    await setLimit({ requests: 2, perClient: { ...perClient, exempt: ["127.0.0.21"] } }, { except });
    assert.deepEqual(await statuses(20, [a, b, c], login, "/healthz"), [200, 200, 200]);
    assert.deepEqual(await statuses(20, [d, a, b, c, d]), [200, 200, 200, 429, 200]);
    assert.deepEqual(await statuses(20, [c], login, "/healthz"), [200]);
    assert.deepEqual(await statuses(21, [a, b, c]), [200, 200, 200]);
  });

  it("counts by user after the login", async () => {
    await setLimit({ requests: 2, keys: { headers: ["x-user"] } });
    assert.deepEqual(await statuses(30, [a, b, c], {}), [401, 401, 401]);
    assert.deepEqual([await statuses(30, [a]), await statuses(31, [b, c])], [[200], [200, 429]]);
  });

  it("only counts in mode AUDIT", async () => {
    await setLimit({ requests: 2, mode: "AUDIT" });
    const earlier = await refusals();
    assert.deepEqual(await statuses(40, [a, b, c, d]), [200, 200, 200, 200]);
    assert.equal((await refusals()) - earlier, 2);
  });

  it("loses no request and no guard, and is refilled once, whenever the table crosses a threshold", async () => {
    const burst = 3;
    await setLimit({ requests: burst, perClient: { ...perClient, exempt: ["127.0.0.50"] } });
    const more = [...Map.groupBy(names.slice(100, 2_100).entries(), ([index]) => index >> 4)].map(([name, hosts]) =>
      route(`more-${name}`, hosts.map(([, host]) => host).join('", "')),
    );
    const remove = async (documents: readonly string[]) => {
      control.reconciler.apply(changesOf(joinDocuments(...documents)).map((each) => ({ ...each, object: undefined })));
      await control.reconciler.settled();
    };
    /** A table shrinks only after a day. */
    async function waitADay(): Promise<void> {
      mock.timers.enable({ apis: ["Date"], now: Date.now() + 25 * 3_600_000 });
      await apply(service("app", [backend])).finally(() => mock.timers.reset());
    }
    const others = neighbours.map((host) => route(host, host));
    const switches = [
      [256, () => apply(...more)],
      [16, () => remove(more).then(waitADay)],
      [0, () => remove(others).then(waitADay)],
      [16, () => apply(...others)],
      [0, () => apply(ofGuest(route("app", `${guest}", "added.example.com`, filterRef("own"))))],
    ] as const;
    for (const [round, [parts, edit]] of switches.entries()) {
      const client = 60 + round;
      assert.deepEqual(await statuses(client, [a, b, c, d]), [200, 200, 200, 429]);
      const loads = [
        startLoad(target(a, 50), "/", { connections: 1, headers: login }),
        startLoad(target(b, 50), "/", { connections: 1 }),
        ...[a, b, c, d].map((host) => startLoad(target(host, client), "/", { connections: 1, headers: login })),
      ];
      const stop = () => Promise.all(loads.map((load) => load.stop()));
      await edit()
        .then(() => untilParts(parts))
        .finally(stop);
      const [user, stranger, ...limited] = await stop();
      assert.deepEqual(
        [[...(user?.keys() ?? [])], [...(stranger?.keys() ?? [])]],
        [["200"], ["401"]],
        `switch ${round}`,
      );
      const answers = [
        ...limited.flatMap((counts) => [...counts].flatMap(([status, count]) => Array<string>(count).fill(status))),
        ...(await statuses(client, [a, b, c, d])).map(String),
      ];
      assert.deepEqual(
        answers.filter((status) => status !== "429"),
        Array<string>(burst).fill("200"),
        `switch ${round}`,
      );
    }
  });
});
