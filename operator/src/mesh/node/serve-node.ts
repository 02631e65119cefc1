// Runs `gatewright node`, and hands the node's traffic to the next DaemonSet pod during a rolling update. Captures are
// the nftables entries that redirect Service ports to Envoy's capture port.
//
// Both pods run for a while (`maxSurge`), and their Envoys share the capture port. If the old pod stopped first,
// clients would wait for the drain and the image pull, and the pod could not tell an update from an uninstall. The
// health port is the lock for writing captures, and a flag in nftables tells the old process that it has a successor.
// The pod declares its ports only on its init container, or else the scheduler would not admit a second pod. With
// failureMode `Closed`, captures expire after SIGTERM, so that an uninstall leaves none behind; after a kill they never
// expire.
//
// After a boot, the administrator's systemd unit holds the connections to all Services. A list of only the Services
// with filters would need a `hostPath`, and would be missing on a new node and stale on an old one.
import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { emptyNodeReport, nodeReportPath } from "../../core/ir/index.ts";
import { fieldOf, messageOf } from "../../core/lib/index.ts";
import { type HttpEndpoints, serveHealth, serveMetrics } from "../../core/telemetry/index.ts";
import { createHandoverFlags } from "./handover-flags.ts";
import { applyRules, listTable } from "./nft.ts";
import { routeReplies } from "./reply-routing.ts";
import { formatTable, renewalMs } from "./ruleset.ts";
import { type NodeOptions, type RunningNode, startNode } from "./start-node.ts";
import { formatUpgradeHold } from "./upgrade-hold.ts";

export type ServeOptions = NodeOptions & {
  readonly healthPort: number;
  readonly metricsPort: number;
  readonly drainMs: number;
  /**
   * The drain time after a handover to the node's next process. If undefined, this process cannot take over from a
   * running one.
   */
  readonly handoverMs: number | undefined;
  /** Resolves when the process is asked to end. */
  readonly ending: Promise<void>;
};

const pollMs = 100;

/** Takes over from a running process, serves, and hands over to the next. Resolves to the reason of a failure. */
export async function serveNode(options: ServeOptions): Promise<string | undefined> {
  const { point, folder, run, logger, drainMs, handoverMs, ending } = options;
  const flags = createHandoverFlags(point.port, run);
  const isEnding = ending.then(() => true);
  // A file for the startup probe, since the health port may still belong to the old process. Once the probe passes,
  // Kubernetes stops the old one.
  const startedFile = join(folder, "started");
  let node: RunningNode | undefined;

  const problem = () => (node === undefined ? "Envoy is starting" : node.problem());
  const report = () => node?.report() ?? emptyNodeReport("Envoy is starting");
  const openPorts = () =>
    openNodePorts(options, { problem, report, metrics: async () => (await node?.metrics()) ?? "" });

  /**
   * Waits until the old process has released the health and metrics ports, and opens them. Undefined if this process is
   * asked to end first.
   */
  async function waitForPorts(): Promise<NodePorts | undefined> {
    let announcedMs = -Infinity;
    while (!(await Promise.race([isEnding, sleep(pollMs, false)]))) {
      const opened = await openPorts();
      if (opened.kind !== "taken") return opened;
      if (problem() !== undefined || performance.now() - announcedMs < renewalMs) continue;
      announcedMs = performance.now();
      if (await flags.set("successor", true)) await writeFile(startedFile, "");
    }
    return undefined;
  }

  async function startAlongsideOldProcess(): Promise<void> {
    // Without the flag `owner`, the old process removes the rules when it exits, which would break the connections of
    // a second Envoy. So our Envoy starts only afterwards, and new connections are held in between.
    if (!(await flags.has("owner"))) {
      await applyRules(run, formatUpgradeHold(await listTable(run)));
      return await writeFile(startedFile, "");
    }
    // This Envoy gets connections as soon as it listens, and may need a return path that the old Envoy does not need.
    await routeReplies(point, run);
    await applyRules(run, formatTable(point));
    node = await startNode(options);
  }

  await mkdir(folder, { recursive: true, mode: 0o700 });
  await rm(startedFile, { force: true });
  let ports: NodePorts | undefined = await openPorts();
  const closePorts = async () => ports?.kind === "open" && (await ports.close());
  try {
    if (ports.kind === "taken" && handoverMs !== undefined) {
      logger.info(
        { healthPort: options.healthPort, metricsPort: options.metricsPort },
        "waiting to take over from the process that has these ports",
      );
      await startAlongsideOldProcess();
      ports = await waitForPorts();
      await flags.set("successor", false);
    }
    if (ports?.kind !== "open") return ports?.message;
    node ??= await startNode(options);
    node.takeOver();
    await writeFile(startedFile, "");
    await ending;
    return undefined;
  } finally {
    const isHandover = node !== undefined && (ports?.kind !== "open" || (await flags.has("successor")));
    logger.info({}, isHandover ? "handing over to the node's other process" : "shutting down");
    await (isHandover ? node?.handOver(handoverMs ?? drainMs, closePorts) : node?.stop(drainMs));
    await closePorts();
  }
}

type NodePorts =
  | { readonly kind: "open"; readonly close: () => Promise<unknown> }
  | { readonly kind: "taken" | "failed"; readonly message: string };

/** Serves health and metrics. The ports are also a lock: only the process that has them writes the node's captures. */
async function openNodePorts(
  { healthPort, metricsPort }: { readonly healthPort: number; readonly metricsPort: number },
  { problem, metrics, report }: Pick<RunningNode, "problem" | "metrics" | "report">,
): Promise<NodePorts> {
  const open: HttpEndpoints[] = [];
  const close = () => Promise.all(open.splice(0).map((each) => each.close()));
  try {
    open.push(await serveHealth(healthPort, [{ name: "envoy", problem }], { [nodeReportPath]: report }));
    open.push(await serveMetrics(metricsPort, { contentType: "text/plain; version=0.0.4", text: metrics }));
    return { kind: "open", close };
  } catch (error) {
    const port = open.length === 0 ? `--health-port ${healthPort}` : `--metrics-port ${metricsPort}`;
    await close();
    const kind = fieldOf(error, "code") === "EADDRINUSE" ? "taken" : "failed";
    return { kind, message: `${port} cannot be opened: ${messageOf(error)}` };
  }
}
