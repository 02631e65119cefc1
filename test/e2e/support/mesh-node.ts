import type { ChildProcess } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { type AdsServer, createAdsServer } from "../../../operator/src/serve/ads/index.ts";
import { createManualClock } from "../../../operator/src/serve/ads/testing/index.ts";
import { createDelivery, type Delivery } from "../../../operator/src/serve/delivery/index.ts";
import { silentLogger, tickMs } from "../../../operator/src/core/lib/index.ts";
import {
  createNodeNetwork,
  type NodeNetwork,
  type PodResponse,
} from "../../../operator/src/mesh/node/testing/index.ts";
import { createMeshKeyIssuer, type MeshKeyIssuer } from "../../../operator/src/mesh/keys/index.ts";
import { createReconciler, type Reconciler } from "../../../operator/src/serve/reconcile/index.ts";
import { checkExtension, podMatcherAdaptation } from "../../../operator/src/xds/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { patienceMs, poll } from "../../support/wait.ts";
import { gatewrightMain } from "../../support/commands.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { changeOf, controllerName, parseManifests, rootNamespace, toChange } from "../../support/translation.ts";

/** The group root may reach enrolled ports without mTLS. */
const asInChart = ["--regid=15001", "--clear-groups"];

/** Where the operator would serve xDS in a cluster. Here it uses a Unix socket. */
export const adsPort = 18_000;

/** A node with pods, the real `gatewright node` on it, and an operator's pipeline that serves it. */
export type MeshNode = {
  readonly network: NodeNetwork;
  readonly reconciler: Reconciler;
  readonly keys: MeshKeyIssuer;
  readonly modules: Delivery;
  readonly clients: AdsServer["clients"];
  /** Sets the clock that issues keys back, so that they are issued again and expire sooner. */
  readonly backdateKeys: (durationMs: number) => void;
  /** Waits until Envoy has accepted all that follows from the calls so far. */
  readonly untilApplied: () => Promise<unknown>;
  /** Puts the objects of a YAML text in place of those with the same names. */
  readonly apply: (text: string) => void;
  /** Removes an object, as `HTTPRoute shop/cart`. */
  readonly remove: (reference: string) => void;
  /** Reports the namespace of a pod, as the kubelet does; undefined if the pod is not reported. */
  readonly locate: (pod: string, namespace: string | undefined) => void;
  /** Starts `gatewright node`, with further options. */
  readonly startAgent: (...more: readonly string[]) => Promise<ChildProcess>;
  /** Waits until the last agent's startup probe would succeed. */
  readonly untilStarted: () => Promise<unknown>;
  /** Waits until the agent's nftables rules are as expected. */
  readonly untilRules: (isExpected: (rules: string) => boolean) => Promise<unknown>;
  /** Waits until the agent logs a line with all these texts. */
  readonly untilLogged: (...texts: readonly string[]) => Promise<unknown>;
  /** Asks an agent to end, by default the last one, and waits. */
  readonly endAgent: (agent?: ChildProcess) => Promise<void>;
  /** Kills it and its Envoy, as the kernel does with the processes of a container. */
  readonly killAgent: () => Promise<void>;
  /** Process IDs of the agent's Envoy, or of the program that runs in its place. */
  readonly envoys: (program?: string) => readonly number[];
  /** Ends the operator's part. */
  readonly stopOperator: () => Promise<void>;
  readonly close: () => Promise<void>;
};

export async function openMeshNode(pods: readonly string[], isBridged = false): Promise<MeshNode> {
  const folder = temporaryFolder("mesh");
  const adsPath = join(folder, "ads.sock");
  const network = await createNodeNetwork(pods, isBridged);
  const modules = createDelivery({ logger: silentLogger, cacheFolder: join(folder, "modules") });
  const keyClock = createManualClock();
  let backdatedMs = 0;
  const keys = createMeshKeyIssuer({ logger: silentLogger, clock: keyClock, now: () => Date.now() - backdatedMs });
  const ads: AdsServer = createAdsServer({
    logger: silentLogger,
    ...modules.serving,
    // A Unix socket has no certificates.
    authorize: ({ nodeCluster, nodeId }) => ({ kind: "proxy", key: nodeCluster, node: nodeId }),
    openSecrets: keys.open,
  });
  await ads.listen(`unix:${adsPath}`);
  const reconciler = createReconciler({
    logger: silentLogger,
    settings: { controllerName, rootNamespace, adsPort },
    checkExtension,
    publisher: ads,
    modules,
  });
  keys.follow(reconciler);
  reconciler.synced();
  const agents: ChildProcess[] = [];
  const namespaces = new Map<string, string>();
  let log = "";
  let isServing = true;
  const stopOperator = async () => {
    if (!isServing) return;
    isServing = false;
    await reconciler.close();
    await modules.close();
    await ads.close(0);
  };
  const envoy = await envoyBinary();
  const envoys = (program = "envoy") =>
    childrenOf(agents.at(-1)?.pid).filter((pid) => programOf(pid)?.startsWith(program));
  async function end(signal: "SIGTERM" | "SIGKILL", child = agents.at(-1)): Promise<void> {
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((resolve) => child.once("exit", resolve));
    child.kill(signal);
    await ended;
  }
  return {
    network,
    reconciler,
    keys,
    modules,
    clients: ads.clients,
    backdateKeys: (durationMs) => {
      backdatedMs = durationMs;
      keyClock.advance(tickMs);
    },
    untilApplied: async () => {
      await reconciler.settled();
      await keys.issued();
      return await poll("Envoy's answers", async () => ads.clients().every(({ isCurrent }) => isCurrent) || undefined);
    },
    apply: (text) => reconciler.apply(parseManifests(text).map(toChange)),
    remove: (reference) => {
      const [kind = "", key = ""] = reference.split(" ");
      reconciler.apply([changeOf(kind, key, undefined)]);
    },
    locate: (pod, reported) => {
      if (reported === undefined) namespaces.delete(pod);
      else namespaces.set(pod, reported);
      const addresses = [...namespaces].flatMap(([name, namespace]) =>
        [network.pod(name).address, network.pod(name).address6].map((address) => ({
          address,
          namespace,
          incarnation: `${namespace}-${name}`,
        })),
      );
      ads.adapt("node-1", "pods", [podMatcherAdaptation(addresses)]);
    },
    untilRules: (isExpected) =>
      poll("the rules", async () => isExpected(network.run("nft", "list", "table", "inet", "gatewright")) || undefined),
    untilLogged: (...texts) => {
      log = "";
      return poll(texts.join(" "), async () =>
        log.split("\n").find((line) => texts.every((text) => line.includes(text))),
      );
    },
    startAgent: async (...more) => {
      const options = [
        "--ads-socket",
        adsPath,
        "--node-address",
        network.addresses.join(","),
        "--node-name=node-1",
        "--envoy",
        envoy,
        "--folder",
        join(folder, `node-${agents.length + 1}`),
        "--drain-seconds=5",
        "--concurrency=1",
        ...more,
      ];
      const child = network.start("setpriv", [...asInChart, process.execPath, ...gatewrightMain, "node", ...options]);
      agents.push(child);
      if (process.env["SHOW_AGENT"]) child.stderr?.pipe(process.stderr);
      child.stderr?.on("data", (chunk: Buffer) => (log += chunk.toString()));
      return child;
    },
    untilStarted: () =>
      poll("the startup probe", async () => existsSync(join(folder, `node-${agents.length}`, "started")) || undefined),
    endAgent: (agent) => end("SIGTERM", agent),
    killAgent: async () => {
      const running = envoys();
      await end("SIGKILL");
      for (const pid of running) process.kill(pid, "SIGKILL");
    },
    envoys,
    stopOperator,
    close: async () => {
      for (const agent of agents) await end("SIGTERM", agent);
      await stopOperator();
      network.close();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Direct children of a process. */
function childrenOf(pid: number | undefined): readonly number[] {
  if (pid === undefined) return [];
  const text = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8");
  return text.split(" ").flatMap((child) => (child === "" ? [] : [Number(child)]));
}

/** Undefined for a child that has ended meanwhile, such as `nft`. */
function programOf(pid: number): string | undefined {
  try {
    return readFileSync(`/proc/${pid}/comm`, "utf8").trim();
  } catch {
    return undefined;
  }
}

/** Repeats a request until its response is as expected. */
export async function eventually(
  send: () => Promise<PodResponse>,
  isExpected: (answer: PodResponse) => boolean,
  withinMs = patienceMs,
): Promise<PodResponse> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    const answer = await send();
    if (isExpected(answer)) return answer;
    if (performance.now() > deadline) throw new Error(`the last response was ${JSON.stringify(answer).slice(0, 500)}`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}
