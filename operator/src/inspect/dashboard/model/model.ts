// Computes and caches the items that the dashboard shows: configuration from the reconciler's tables, and Envoys and
// traffic from the reports of the operator's replicas.
import { deepEqual, type Logger } from "../../../core/lib/index.ts";
import { watchChanges } from "../../../core/store/index.ts";
import type { Reconciler } from "../../../serve/reconcile/index.ts";
import { checkRunning, type ServedFiles } from "../../check/index.ts";
import { createDanglingReferences } from "../../overview/index.ts";
import type { DashboardItem, DashboardUpdate, EnvoyItem, ProblemItem } from "../items.ts";
import { certificateItems } from "./certificates.ts";
import type { FailingClusters } from "./connections.ts";
import { envoyItems, type EnvoyLag, trafficItems } from "./envoys.ts";
import { gatewayItems } from "./gateways.ts";
import { opaqueId } from "./names.ts";
import type { ReplicaReport } from "./report.ts";
import type { RecentRequests } from "./requests.ts";
import { backendItems, routeItems } from "./routes.ts";

export type ModelOptions = {
  readonly reconciler: Reconciler;
  readonly controllerName: string;
  /** The reports of all replicas; undefined for one that does not respond. */
  readonly reports: () => Promise<readonly (ReplicaReport | undefined)[]>;
  /** The Envoys that statuses report as behind. Default: none. */
  readonly behind?: () => readonly EnvoyLag[];
  /** How often to ask for the replicas' reports while a page is open. */
  readonly reportIntervalMs: number;
  readonly files?: ServedFiles;
  readonly requests?: RecentRequests;
  readonly logger: Logger;
};

type Coverage = Pick<DashboardUpdate, "gaps" | "recentSeconds">;

type DashboardSnapshot = Coverage & {
  /** The items, in sections. A section stays the same array until it is computed again. */
  readonly sections: readonly (readonly DashboardItem[])[];
};

export type DashboardModel = {
  readonly snapshot: () => Promise<DashboardSnapshot>;
  readonly envoys: () => Promise<readonly EnvoyItem[]>;
  /** Call it when objects have moved in their files, or problems of files have changed. */
  readonly filesChanged: () => void;
};

/** Computes items on demand, and once for all viewers. */
export function createDashboardModel(options: ModelOptions): DashboardModel {
  const { reconciler, requests, reportIntervalMs, logger } = options;
  const { translation, ir } = reconciler;
  const topologySection = createThrottledSection(() => [
    ...gatewayItems(translation),
    ...routeItems(reconciler),
    ...certificateItems(translation),
  ]);
  let failing: FailingClusters = [];
  const backends = createThrottledSection(() => backendItems(ir, failing));
  const problems = createThrottledSection(trackProblems(reconciler, options.controllerName, options.files));
  const topologyInputs = [
    translation.statuses,
    translation.rules,
    translation.attachments,
    ir.secrets,
    ir.listeners,
    translation.budgets.costs,
  ].map((table) => table.watch());
  reconciler.onRound(() => {
    if (topologyInputs.filter((changes) => changes.take().size > 0).length > 0) topologySection.outdate();
    backends.outdate();
    problems.outdate();
  });
  let latestReports = noReports;
  let delayMs = reportIntervalMs;
  let pendingRefresh: Promise<void> | undefined;

  async function collectReports(): Promise<void> {
    const startMs = performance.now();
    const replies = await options.reports();
    const reports = replies.filter((report) => report !== undefined);
    const items = await reconciler.read(() => [
      ...envoyItems(reconciler, reports, options.behind?.() ?? []),
      ...trafficItems(reconciler, reports),
      ...reports.flatMap(({ replica, requests: logged = [] }) =>
        logged.map((request) => ({ ...request, id: `${replica} ${request.id}` })),
      ),
    ]);
    const failingNow = reports.flatMap((report) => report.failing);
    if (!deepEqual(failing, failingNow)) backends.outdate();
    failing = failingNow;
    const gaps = [
      ...(reports.length < replies.length
        ? ["A replica of the operator does not answer: its Envoys are missing."]
        : []),
      ...(reports.some(({ unread }) => unread.length > 0)
        ? ["Traffic is incomplete: the counters of some Envoys cannot be read."]
        : []),
    ];
    const recentSeconds = Math.round(Math.min(...reports.map(({ recentMs }) => recentMs)) / 1_000);
    latestReports = { items, coverage: { gaps, recentSeconds }, atMs: performance.now() };
    // Reports on many busy routes are slow to collect, so wait four times as long as this took, within bounds.
    delayMs = Math.max(reportIntervalMs, Math.min(4 * (latestReports.atMs - startMs), maxDelayMs));
  }

  const refreshReports = () => (pendingRefresh ??= collectReports().finally(() => (pendingRefresh = undefined)));

  return {
    snapshot: async () => {
      const ageMs = performance.now() - latestReports.atMs;
      // Not awaited: a slow Envoy must not delay the other items. A later snapshot has the result.
      if (ageMs >= delayMs)
        refreshReports().catch((error: unknown) => logger.error({ err: error }, "the dashboard failed to list Envoys"));
      const { items, coverage } = ageMs > maxReportAgeMs ? noReports : latestReports;
      const sections = await reconciler.read(() => [
        topologySection.get(),
        backends.get(),
        problems.get(),
        requests?.items() ?? [],
      ]);
      return { sections: [...sections, items], ...coverage };
    },
    envoys: async () => {
      await refreshReports();
      return latestReports.items.filter((item) => item.type === "envoy");
    },
    filesChanged: problems.outdate,
  };
}

const noReports: { readonly items: readonly DashboardItem[]; readonly coverage: Coverage; readonly atMs: number } = {
  items: [],
  coverage: { gaps: [] },
  atMs: Number.NEGATIVE_INFINITY,
};

const maxDelayMs = 5_000;

/**
 * Reports older than this are not shown. They are collected only while a page is open, so they are from an earlier
 * visit.
 */
const maxReportAgeMs = 30_000;

/**
 * Caches one section of the dashboard's items. After each computation, it waits nine times as long as that took before
 * it computes again. So a section takes at most a tenth of the operator's time.
 */
function createThrottledSection(compute: () => readonly DashboardItem[]) {
  let items: readonly DashboardItem[] = [];
  let isOutdated = true;
  let nextRunMs = 0;
  return {
    outdate: () => {
      isOutdated = true;
    },
    get: () => {
      const startMs = performance.now();
      if (!isOutdated || startMs < nextRunMs) return items;
      items = compute();
      isOutdated = false;
      nextRunMs = startMs + 10 * (performance.now() - startMs);
      return items;
    },
  };
}

/**
 * Returns a function that lists the current problems. Call `trackProblems` before the reconciler's first round, so that
 * it sees all objects.
 */
function trackProblems(
  { translation, store, xds, onRound }: Reconciler,
  controllerName: string,
  files: ServedFiles | undefined,
): () => readonly ProblemItem[] {
  const dangling = createDanglingReferences(controllerName, () => undefined);
  const takeChanges = watchChanges(store);
  onRound(() => dangling.apply(takeChanges()));
  // Problems of EndpointSlices are shown only for files. In a cluster, a controller writes the slices, and it is normal
  // that those of a Service without pods lack its ports.
  const danglingProblems = () =>
    dangling.problems().filter(({ object }) => files || !object?.startsWith("EndpointSlice "));
  return () =>
    checkRunning({ ...translation, store, xds }, danglingProblems(), files).map(
      ({ kind, namespace, name, severity, field, message, hint, file, line }) => ({
        type: "problem",
        id: opaqueId(file, line, kind, namespace, name, field, message),
        object: { kind, namespace, name },
        severity,
        field,
        message,
        ...(hint !== undefined && { hint }),
        ...(file !== "" && { place: `${file}:${line}` }),
      }),
    );
}
