// An open connection keeps its filter chain, and so the name of its route table. It must not keep the table's old content.
import assert from "node:assert/strict";
import { Agent, get } from "node:https";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, startLoad } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import {
  type ControlPlane,
  type DataPlane,
  startControlPlane,
  startDataPlane,
  writeKeyModule,
} from "../support/control-plane.ts";
import { allowingClass, atPath, guard, httpFilter, rules } from "../support/filters.ts";
import { httpRoute, joinDocuments, service } from "../support/manifests.ts";

const host = "app.example.com";
const { certificate: ca, privateKey } = makeCertificate({ dnsNames: [host] });
const app = { backendRefs: [{ name: "app", port: 80 }] };
const base64 = (text: string) => Buffer.from(text).toString("base64");

type State = {
  readonly threshold?: number;
  readonly proxy?: object;
  readonly listener?: object;
  readonly gateway?: object;
};

describe("a connection whose route table is removed", function () {
  this.timeout(60_000);
  const folder = temporaryFolder("draining");
  let backend: EchoBackend;
  let control: ControlPlane;
  let envoy: DataPlane;
  let port: number;
  let plainPort: number;
  let revision = 0;
  const agents: Agent[] = [];

  /** Returns when Envoy has it. Only the latest revision guards the returned path. */
  async function apply({ threshold = 0, proxy = {}, listener, gateway }: State): Promise<string> {
    const path = `/${++revision}`;
    const tls = { certificateRefs: [{ name: "tls" }] };
    const listeners = [
      { name: "web", port, protocol: "HTTPS", hostname: host, tls, ...listener },
      { name: "plain", port: plainPort, protocol: "HTTP" },
    ];
    await control.apply(
      joinDocuments(
        allowingClass(["envoy.filters.http.rbac"], { virtualHostDiscovery: { threshold }, proxy }),
        manifestText("Secret", "tls", {
          type: "kubernetes.io/tls",
          data: { "tls.crt": base64(ca), "tls.key": base64(privateKey) },
        }),
        manifestText("ConfigMap", "ca", { data: { "ca.crt": ca } }),
        manifestText("Gateway", "gw", {
          spec: { gatewayClassName: "gatewright", listeners, ...gateway },
        }),
        service("app", [backend]),
        httpFilter("guard", guard("x-key")),
        httpRoute("app", undefined, rules({ ...atPath(path), filters: [filterRef("guard")], ...app }, app)),
      ),
      revision,
    );
    const isGuarded = () => eventually({ port: plainPort, host }, path, ({ status }) => status === 403);
    await isGuarded();
    await until(() => control.ads.clients().every(({ isCurrent }) => isCurrent));
    // Envoy's only worker applies the acknowledged updates before it answers.
    await isGuarded();
    return path;
  }

  /** Opens a connection. The result sends one more request on it, after which a draining Envoy may close it. */
  async function open(): Promise<(path: string, authority?: string) => Promise<number | undefined>> {
    const agent = new Agent({ keepAlive: true, maxSockets: 1, ca, servername: host });
    agents.push(agent);
    const ask = (path: string, authority: string) =>
      new Promise<{ status: number | undefined; isReused: boolean }>((resolve, reject) => {
        const request = get({ agent, host: "127.0.0.1", port, path, headers: { host: authority } }, (response) =>
          response.resume().on("end", () => resolve({ status: response.statusCode, isReused: request.reusedSocket })),
        ).on("error", reject);
      });
    assert.equal((await ask("/", host)).status, 200);
    return async (path, authority = host) => {
      const { status, isReused } = await ask(path, authority);
      assert.ok(isReused, "the connection was closed");
      return status;
    };
  }

  async function start(state: State): Promise<void> {
    port = await freePort();
    await serve(state);
  }

  async function serve(state: State): Promise<void> {
    await eventually({ port, host, tls: { ca } }, await apply(state), ({ status }) => status === 403);
  }

  before(async () => {
    backend = await startEchoBackend("app");
    plainPort = await freePort();
    await writeKeyModule(folder);
    control = await startControlPlane(folder);
    envoy = await startDataPlane(folder);
  });

  after(async () => {
    for (const agent of agents) agent.destroy();
    await envoy?.kill();
    await control?.close();
    await backend.close();
  });

  const inline = { threshold: 100 };
  const split = { proxy: { splitRouteTables: { minHosts: 0 } } };
  const renamed = { listener: { name: "renamed" } };
  const wider = { listener: { name: "wider", hostname: "*.example.com" } };
  const edits: Readonly<Record<string, readonly [State, ...State[]]>> = {
    "its listener starts to use VHDS": [inline, {}],
    "its listener stops using VHDS": [{}, inline],
    "its table is split": [{}, split],
    "its table is no longer split": [split, {}],
    "its listener, whose table is split, is renamed": [split, { ...split, ...renamed }],
    "its listener is renamed": [{}, renamed],
    "a wildcard listener takes over": [{}, wider],
    "a wildcard listener takes over, and goes again": [{}, wider, inline, wider, renamed],
    "several such edits": [inline, renamed, { ...wider, ...inline }],
    "the table is back": [{}, { listener: { name: "other", hostname: "other.test" } }, {}],
  };
  for (const [title, [first, ...later]] of Object.entries(edits))
    it(`gets new guards after ${title}`, async () => {
      await start(first);
      const [guarded, unguarded] = [await open(), await open()];
      for (const state of later) await apply(state);
      assert.equal(await guarded(await apply(later.at(-1) ?? first)), 403);
      assert.equal(await unguarded("/"), 200);
    });

  it("loses no request while such edits follow each other", async () => {
    await start({});
    const load = startLoad({ port, host, tls: { ca } }, "/");
    // The wildcard stays. A connection that was opened on it gets 421 when it goes, because no listener then has its hostname.
    for (const state of [renamed, inline, {}, renamed, wider, { ...wider, ...inline }, wider]) await apply(state);
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
  });

  it("gets new guards from an operator that has never served that table", async () => {
    await start({});
    const ask = await open();
    await control.close();
    control = await startControlPlane(folder);
    await serve(inline);
    assert.equal(await ask(await apply(inline)), 403);
  });

  it("cannot reach the other hosts of a wildcard listener that takes over", async () => {
    await start({});
    const ask = await open();
    await apply(wider);
    assert.equal(await ask("/", "other.example.com"), 421);
  });

  const validation = { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] };
  const endings: Readonly<Record<string, State>> = {
    "no listener has its host": { listener: { name: "other", hostname: "other.test" } },
    "the new listener requires client certificates": {
      ...renamed,
      gateway: { tls: { frontend: { default: { validation } } } },
    },
  };
  for (const [title, state] of Object.entries(endings))
    it(`gets 421 if ${title}`, async () => {
      await start({});
      const ask = await open();
      await apply(state);
      assert.equal(await ask("/"), 421);
    });
});
