// Polls the probe pod (of `gatewright capture-test`) on each mesh node for whether the node enforces mTLS on the ports
// that require it ("enrolled" ports). The pod's side is in commands/capture-test/dial-test.ts.
import type { Pod } from "@gatewright/crd-types/core/v1";
import { meshPodOf } from "../../cluster/discovery/index.ts";
import {
  emptyNodeReport,
  enrolledPortKey,
  type NodeReport,
  nodeReportPath,
  parseNodeReport,
} from "../../core/ir/index.ts";
import { type Clock, deepEqual, getText, messageOf } from "../../core/lib/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";

/** The default port of `gatewright capture-test`, which the charts use. */
const captureTestPort = 15_020;

/** The nodes with a ready proxy, each with its probe pod. Of two during an update, a ready one is preferred. */
export function nodeProbesOf(pods: Iterable<Pod>): readonly NodeProbe[] {
  const all = [...pods].map((pod) => ({ ...meshPodOf(pod), pod }));
  return [...Map.groupBy(all, ({ node }) => node)].flatMap(([node, own]) => {
    if (!own.some(({ role, isReady }) => role !== "test" && isReady)) return [];
    const [host] = own
      .filter(({ role, pod }) => role === "test" && pod.metadata.deletionTimestamp === undefined)
      .toSorted((left, right) => Number(right.isReady) - Number(left.isReady) || right.sinceMs - left.sinceMs)
      .flatMap(({ pod }) => pod.status?.podIP ?? []);
    return { node, at: host === undefined ? undefined : { host, port: captureTestPort } };
  });
}

/** A node with a ready Envoy. `at` is where its probe pod listens, or undefined if it has none. */
export type NodeProbe = {
  readonly node: string;
  readonly at: { readonly host: string; readonly port: number } | undefined;
};

type NodeReportOptions = {
  readonly reconciler: Pick<Reconciler, "onRound" | "translation" | "reportNodes">;
  readonly testers: () => readonly NodeProbe[];
  readonly clock: Clock;
};

const tickMs = 1_000;
/** A node that passes its test is asked only once in this many ticks, unless a port is switching to or from mTLS. */
const ticksPerRoutinePoll = 10;
const timeoutMs = 4_000;
/** It takes this many bad reports in a row to replace a good one, since a pod may end while it is tested. */
const maxFailures = 3;

const untestedReport = emptyNodeReport("the test has not run yet");

const isHealthyReport = ({ problem, targets }: NodeReport): boolean =>
  problem === undefined && targets.every(({ failure }) => failure !== "unreachable");

/** Polls while any port has mTLS, and gives the reports to the reconciler. Returns a function that stops it. */
export function pollNodeReports({ reconciler, testers, clock }: NodeReportOptions): () => void {
  const {
    meshNodes,
    enrolments: { ports },
  } = reconciler.translation;
  const changedPorts = ports.watch();
  const reportsByNode = new Map<string, { readonly report: NodeReport; readonly failures: number }>();
  const polling = new Set<string>();
  let lastReported: ReadonlyMap<string, NodeReport> = new Map();
  let ticks = 0;
  /** Up to this tick, every node is asked at every tick. */
  let fastPollUntilTick = 0;
  let cancel: (() => void) | undefined;

  async function poll({ node, at }: NodeProbe): Promise<void> {
    polling.add(node);
    const report = await fetchNodeReport(at);
    polling.delete(node);
    const before = reportsByNode.get(node);
    const failures = isHealthyReport(report) ? 0 : (before?.failures ?? 0) + 1;
    const keepsGoodReport =
      before !== undefined && failures > 0 && failures < maxFailures && isHealthyReport(before.report);
    const isSame = keepsGoodReport || (before !== undefined && deepEqual(before.report, report));
    reportsByNode.set(node, { report: isSame ? before.report : report, failures });
  }

  function publish(all: readonly NodeProbe[]): void {
    const reports = new Map(all.map(({ node }) => [node, reportsByNode.get(node)?.report ?? untestedReport]));
    if (
      reports.size === lastReported.size &&
      reports.entries().every(([node, report]) => lastReported.get(node) === report)
    )
      return;
    reconciler.reportNodes((lastReported = reports));
  }

  /** Whether a node's last report is good, and covers every enrolled port that has a pod on the node. */
  function isNodeVerified(node: string): boolean {
    const { report, failures } = reportsByNode.get(node) ?? {};
    const tested = new Set(report?.targets.map(({ port }) => port));
    const own = meshNodes.get(node)?.pods.flatMap((pod) => pod.ports ?? []) ?? [];
    return failures === 0 && own.every((port) => tested.has(enrolledPortKey(port)));
  }

  function tick(): void {
    const all = ports.size() === 0 ? [] : testers();
    const nodes = new Set(all.map(({ node }) => node));
    for (const node of reportsByNode.keys()) if (!nodes.has(node)) reportsByNode.delete(node);
    publish(all);
    cancel = ports.size() === 0 ? undefined : clock.after(tickMs, tick);
    const isSwitching = [...ports.keys()].some((key) => ports.get(key)?.step !== "enforced");
    const isDue = isSwitching || ticks < fastPollUntilTick || ticks % ticksPerRoutinePoll === 0;
    ticks++;
    for (const each of all) if (!polling.has(each.node) && (isDue || !isNodeVerified(each.node))) void poll(each);
  }

  const unsubscribe = reconciler.onRound(() => {
    if (changedPorts.take().size === 0) return;
    fastPollUntilTick = ticks + ticksPerRoutinePoll;
    if (cancel === undefined) tick();
  });
  return () => {
    unsubscribe();
    cancel?.();
    cancel = undefined;
  };
}

async function fetchNodeReport(at: NodeProbe["at"]): Promise<NodeReport> {
  if (at === undefined) return emptyNodeReport("no pod of the DaemonSet gatewright-capture-test runs");
  try {
    return parseNodeReport(await getText({ ...at, path: nodeReportPath }, timeoutMs));
  } catch (error) {
    return emptyNodeReport(`the operator gets no report from the testing pod (${messageOf(error)})`);
  }
}
