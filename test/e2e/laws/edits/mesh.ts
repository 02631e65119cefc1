// A node of the mesh, with a pod for the clients and one for the servers.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect } from "node:net";
import { join } from "node:path";
import type { TestPod } from "../../../../operator/src/mesh/node/testing/index.ts";
import { temporaryFolder } from "../../../support/temporary-folder.ts";
import { patienceMs, until } from "../../../support/wait.ts";
import { openMeshNode } from "../../support/mesh-node.ts";
import { type Link, startBridge } from "./bridge.ts";
import { objectsOf } from "./objects.ts";
import { countAt, createApplier, describeStatuses, hasStepsLeft, type Proxy, writeHastyEnvoy } from "./proxy.ts";
import type { Servers } from "./servers.ts";

const clusterIP = "10.96.0.10";

async function bridgeIn(closing: AsyncDisposableStack, { namespace }: TestPod, links: readonly Link[]): Promise<void> {
  const program = [process.execPath, join(import.meta.dirname, "bridge.ts"), JSON.stringify(links)];
  const child = spawn("ip", ["netns", "exec", namespace, ...program], { stdio: ["ignore", "pipe", "inherit"] });
  closing.defer(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
}

export async function startMesh(closing: AsyncDisposableStack, servers: Servers): Promise<Proxy> {
  const folder = temporaryFolder("edits");
  const socketOf = (name: string | number) => ({ path: join(folder, `${name}.sock`) });
  const node = closing.adopt(await openMeshNode(["clients", "servers"]), ({ close }) => close());
  const { reconciler, network } = node;
  const { address } = network.pod("servers");
  const ports = Object.values(servers.ports);
  for (const port of ports) {
    const bridge = await startBridge({ from: socketOf(port), to: { host: "127.0.0.1", port } });
    closing.defer(() => void bridge.close());
  }
  const inward = ports.map((port) => ({ from: { host: address, port }, to: socketOf(port) }));
  await bridgeIn(closing, network.pod("servers"), inward);
  await bridgeIn(closing, network.pod("clients"), [{ from: socketOf("front"), to: { host: clusterIP, port: 80 } }]);

  const apply = createApplier(reconciler);
  let log = "";
  let pid: number | undefined;
  const hasDied = () => pid !== undefined && !node.envoys().includes(pid);

  async function startAgent(): Promise<void> {
    const envoy = await writeHastyEnvoy(folder, false);
    const agent = await node.startAgent("--envoy", envoy, "--folder", join(folder, "node"), "--drain-seconds=0");
    agent.stderr?.on("data", (chunk: Buffer) => (log = `${log}${chunk.toString()}`.slice(-4_000)));
    await node.untilRules((rules) => rules.includes(clusterIP));
    [pid] = node.envoys();
  }

  async function isApplied(): Promise<boolean> {
    await node.modules.settled();
    await reconciler.settled();
    if (await hasStepsLeft(reconciler)) return false;
    await reconciler.settled();
    return node.clients().length > 0 && node.clients().every(({ isCurrent }) => isCurrent);
  }

  return {
    serve: async (state) => {
      apply(objectsOf(state, { servers, address, entrance: { kind: "mesh", clusterIP } }));
      if (pid === undefined) await startAgent();
      const explain = () => `Envoy has the edit\n${log}`;
      await until(async () => hasDied() || (await isApplied()), patienceMs, explain);
    },
    connect: () => connect(socketOf("front")),
    scheme: "http",
    count: (pattern) => countAt(join(folder, "node/envoy/admin.sock"), pattern),
    hasDied,
    drainsFast: false,
    log: () => log + describeStatuses(reconciler),
  };
}
