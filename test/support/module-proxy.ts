// What runs in a proxy's pod: a real Envoy with mTLS to the operator, or with `gatewright agent` in between.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { get } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { adsIdentityFiles, buildBootstrap } from "../../operator/src/xds/index.ts";
import { gatewrightMain } from "./commands.ts";
import { envoyBinary } from "./envoy.ts";
import { freePort } from "./free-port.ts";

export type ModuleProxyOptions = {
  readonly editBootstrap?: (bootstrap: ReturnType<typeof buildBootstrap>) => object;
  readonly folder: string;
  readonly cluster: string;
  /** Default: `pod`. */
  readonly nodeId?: string;
  readonly adsPort: number;
  /** `ca.crt`, `tls.crt` and `tls.key` in PEM. */
  readonly identity: Readonly<Record<string, string>>;
  readonly hasAgent: boolean;
  /** Envoy's worker threads. Default: 1. */
  readonly workers?: number;
  /** With it, the admin interface has a cluster and an allow-list, as in a pod. */
  readonly probePort?: number;
  /** The minor version that Envoy reports instead of its own. */
  readonly reportedMinor?: number;
  /** The command that runs Envoy, such as an emulator with its arguments. */
  readonly command?: readonly string[];
};

export type ModuleProxy = {
  readonly agentPid: number | undefined;
  readonly admin: (path: string) => Promise<string>;
  readonly agentMetrics: () => Promise<string>;
  readonly log: () => string;
  /** Only the agent's cache, `folder/modules`, survives. */
  readonly stop: () => Promise<void>;
};

export const serverName = "gatewright.gatewright-system.svc";

export async function startModuleProxy(options: ModuleProxyOptions): Promise<ModuleProxy> {
  const { folder, adsPort, hasAgent, workers = 1 } = options;
  const file = (name: string) => join(folder, name);
  await mkdir(file("tmp"), { recursive: true });
  await writeFiles(options);
  const metricsPort = await freePort();
  const children: ChildProcess[] = [];
  let log = "";

  function run(program: string, args: readonly string[]): ChildProcess {
    const child = spawn(program, args, {
      stdio: ["ignore", "ignore", "pipe"],
      env: { ...process.env, ...(program !== process.execPath && { TMPDIR: file("tmp") }) },
    });
    child.stderr.setEncoding("utf8").on("data", (piece: string) => (log += piece));
    children.push(child);
    return child;
  }

  const flags = {
    socket: file("xds.sock"),
    "module-cache": file("modules"),
    "identity-folder": folder,
    "ads-host": "127.0.0.1",
    "ads-port": adsPort,
    "metrics-port": metricsPort,
  };
  const agentArgs = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
  const agent = hasAgent ? run(process.execPath, [...gatewrightMain, "agent", ...agentArgs]) : undefined;
  if (agent?.stderr) await once(agent.stderr, "data");
  const envoyArgs = [
    "--disable-hot-restart",
    "--concurrency",
    String(workers),
    "-l",
    "warn",
    "--drain-strategy",
    "immediate",
  ];
  const [program = await envoyBinary(), ...leading] = options.command ?? [];
  run(program, [...leading, "-c", file("bootstrap.json"), ...envoyArgs]);
  return {
    agentPid: agent?.pid,
    admin: (path) =>
      new Promise((resolve, reject) => {
        get({ socketPath: file("admin.sock"), path, agent: false }, (response) => resolve(text(response))).on(
          "error",
          reject,
        );
      }),
    agentMetrics: async () => (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text(),
    log: () => log,
    stop: async () => {
      for (const child of children) if (child.kill("SIGKILL")) await once(child, "exit");
      await rm(file("tmp"), { recursive: true, force: true });
    },
  };
}

async function writeFiles({
  folder,
  cluster,
  nodeId = "pod",
  adsPort,
  identity: pems,
  hasAgent,
  reportedMinor,
  probePort,
  editBootstrap = (same) => same,
}: ModuleProxyOptions): Promise<void> {
  const identity = { secretFolder: folder, configFolder: folder, serverName };
  const bootstrap = buildBootstrap({
    nodeCluster: cluster,
    ...(probePort !== undefined && { probePort }),
    admin: { path: join(folder, "admin.sock") },
    ...(hasAgent
      ? { ads: { path: join(folder, "xds.sock") } }
      : { ads: { address: "127.0.0.1", port: adsPort }, identity }),
  });
  const version = reportedMinor && {
    user_agent_build_version: { version: { major_number: 1, minor_number: reportedMinor } },
  };
  const documents = {
    "bootstrap.json": {
      ...editBootstrap(bootstrap),
      node: { id: nodeId, cluster, metadata: { TMPDIR: join(folder, "tmp") }, ...version },
    },
    ...adsIdentityFiles(identity),
  };
  for (const [name, pem] of Object.entries(pems)) await writeFile(join(folder, name), pem);
  for (const [name, json] of Object.entries(documents)) await writeFile(join(folder, name), JSON.stringify(json));
}
