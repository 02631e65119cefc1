// Edits the guards of a Gateway in standalone mode while requests arrive on new and on open connections.
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { Agent, createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { startEchoBackend } from "../../support/echo-backend.ts";
import { root } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { send } from "../../support/http-client.ts";
import { buildModule, sha256Of } from "../../support/native-module.ts";
import { refusingPlugin } from "../../support/refusing-plugin.ts";
import { host, isExtension, manifestsOf, nameOf, type Probe, probes, refuses, type Setup } from "./guard-setup.ts";
import { httpRoute, joinDocuments, service } from "./manifests.ts";
import { startStandalone } from "./standalone.ts";

/** The requests that got another answer than all setups of an edit give, each with its connection. */
export type Lapses = { readonly served: ReadonlySet<string>; readonly refused: ReadonlySet<string> };

export type GuardedGateway = Awaited<ReturnType<typeof startGuardedGateway>>;

/** Serves code to the operator. */
async function startCodeServer() {
  const files = new Map<string, Buffer>();
  let gate: Promise<unknown> = Promise.resolve();
  const server = createServer(({ url = "" }, response) => void gate.then(() => response.end(files.get(url.slice(1)))));
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    ship: (bytes: Buffer) => {
      const sha256 = sha256Of(bytes);
      files.set(sha256, bytes);
      return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/${sha256}`, sha256 };
    },
    holdUntil: (end: Promise<unknown>) => void (gate = end),
    close: () => server.close().closeAllConnections(),
  };
}

export async function startGuardedGateway() {
  const [folder, app, code, first, second, one, two] = await Promise.all([
    mkdtemp(join(tmpdir(), "gatewright-guards-")),
    startEchoBackend("app"),
    startCodeServer(),
    freePort(),
    freePort(),
    buildModule("refusing", { GREETING: "one" }),
    buildModule("refusing", { GREETING: "two" }),
  ]);
  const ports = [first, second] as const;
  const surroundings = {
    ports,
    modules: [code.ship(one.bytes), code.ship(two.bytes)] as const,
    // A custom section makes it another file.
    plugin: (mark: string, build: number) => code.ship(Buffer.from([...refusingPlugin(mark), 0, 2, 0, build])),
  };
  const product = await startStandalone({
    env: { XDG_RUNTIME_DIR: folder },
    files: { "app.yaml": service("app", [app]) },
  });
  const agents = { open: new Agent({ keepAlive: true }), new: new Agent() };
  let current: Setup | undefined;
  let writes = 0;

  const isServed = ({ port, path, mark }: Probe, agent: Agent): Promise<boolean> =>
    send({ port: ports[port], host }, path, { agent, headers: { [mark]: "1" } }).then(
      ({ status }) => status === 200,
      () => false,
    );

  /** Resolves when the operator has translated it: a route that attaches to nothing then has its status. */
  async function write(setup: Setup): Promise<void> {
    const name = `edit-${++writes}`;
    const marker = httpRoute(name, "other.example", "").replace("{name: gw}", "{name: gw, sectionName: none}");
    await product.write("guards.yaml", joinDocuments(...manifestsOf(setup, surroundings), marker));
    await product.statusWhen("HTTPRoute", "team-a", name, () => true);
  }

  async function untilInEffect(setup: Setup): Promise<void> {
    for (const [at, guard] of setup.guards.entries())
      if (isExtension(guard))
        await product.statusWhen("TrafficExtension", root, nameOf(guard, at), ({ status }) =>
          ["Programmed", "Rejected"].includes(status.conditions?.[1]?.reason ?? ""),
        );
    for (const deadline = Date.now() + 30_000; ; await sleep(10)) {
      const served = await Promise.all(probes.map((probe) => isServed(probe, agents.new)));
      const wrong = probes.filter((probe, at) => served[at] === refuses(setup, probe));
      if (wrong.length === 0) return;
      if (Date.now() > deadline)
        throw new Error(`wrong answers to ${JSON.stringify(wrong)}\n${product.output().slice(-4000)}`);
    }
  }

  /** Writes the setups in turn, without waiting for Envoy in between. Resolves when the last is in effect. */
  async function edit(...setups: readonly Setup[]): Promise<Lapses> {
    const all = current === undefined ? [] : [current, ...setups];
    const alike = (isRefused: boolean) =>
      probes.filter((probe) => all.length > 0 && all.every((setup) => refuses(setup, probe) === isRefused));
    // Requests that a guard refuses matter more than those without a route or a listener.
    const guarded = alike(true).filter((probe) => all.some((setup) => !refuses({ ...setup, guards: [] }, probe)));
    const lapses = { served: new Set<string>(), refused: new Set<string>() };
    const ended = new AbortController();
    const load = async (own: readonly Probe[], connection: keyof typeof agents, lapse: keyof Lapses) => {
      while (own.length > 0 && !ended.signal.aborted)
        for (const probe of own)
          if ((await isServed(probe, agents[connection])) === (lapse === "served"))
            lapses[lapse].add(`${JSON.stringify(probe)}, ${connection} connection`);
    };
    const loads = [
      load(guarded, "open", "served"),
      load(guarded, "new", "served"),
      load(alike(false), "open", "refused"),
    ];
    try {
      for (const setup of setups) await write(setup);
      current = setups.at(-1);
      if (current !== undefined) await untilInEffect(current);
    } finally {
      ended.abort();
      await Promise.all(loads);
    }
    return lapses;
  }

  return {
    product,
    edit,
    isServed: (probe: Probe) => isServed(probe, agents.new),
    holdDownloadsUntil: code.holdUntil,
    close: async () => {
      agents.open.destroy();
      code.close();
      await product.close();
      await Promise.all([app.close(), rm(folder, { recursive: true })]);
    },
  };
}
