// A cell is one measurement of one implementation at one route count, in its own cluster.
import { existsSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { loadavg } from "node:os";
import path from "node:path";
import { ask, isOk, NotSeen } from "./asking.ts";
import { watchForeignCpu } from "./foreign-cpu.ts";
import { loadRoutes, seedRoutes } from "./load.ts";
import { routeName } from "./objects.ts";
import { isCreated, type Plan } from "./plan.ts";
import { endPrograms, until } from "./program.ts";
import { openSession, type Session } from "./session.ts";
import type { Side, SideName } from "./sides/side.ts";
import { workloads as known } from "./workload-list.ts";
import type { Figures } from "./workload.ts";

/** The result of one workload. */
export type Outcome = { readonly workload: string; readonly figures: Figures };

export type Cell = {
  readonly side: SideName;
  readonly version: string;
  readonly round: number;
  readonly routes: number;
  readonly date: string;
  readonly seconds: number;
  /** The one-minute load average at the start. */
  readonly loadAtBegin: number;
  /** The share of all CPUs that other processes used, from 0 to 1. */
  readonly foreignShare: number;
  readonly outcomes: readonly Outcome[];
  /** Workloads that the implementation does not support, with the reason. */
  readonly left: Readonly<Record<string, string>>;
  /** Why the cell ended early. */
  readonly failure?: string;
};

export type CellOptions = {
  readonly side: Side;
  readonly routes: number;
  readonly round: number;
  readonly plan: Plan;
  readonly soakMs: number;
  /** For temporary files. */
  readonly workFolder: string;
  /** The folder for cluster snapshots. Without it, every cell loads its own routes. */
  readonly snapshots?: string;
  readonly report: (line: string) => void;
};

/** Before the first measurement of a cell, and before each other, in addition to the 800 ms that end a measurement. */
const firstCalmMs = 5_000;
const calmMs = 800;
const startTimeoutMs = 600_000;

/** Never throws: the cell records a failure with the results up to that point. */
export async function measureCell(options: CellOptions, measure = measureInto): Promise<Cell> {
  const { side, routes, round, workFolder, report } = options;
  await mkdir(workFolder, { recursive: true });
  const beganMs = performance.now();
  const common = {
    side: side.name,
    version: side.version,
    round,
    routes,
    date: new Date().toISOString(),
    loadAtBegin: loadavg()[0] ?? 0,
  };
  const outcomes: Outcome[] = [];
  const left: Record<string, string> = {};
  const foreignShare = await watchForeignCpu();
  let failure: string | undefined;
  try {
    await measure(options, outcomes, left);
    await rm(workFolder, { recursive: true, force: true });
  } catch (error) {
    failure = error instanceof Error ? error.message : String(error);
    report(`${side.name}, ${routes} routes: ${failure}; logs are in ${workFolder}`);
    await endPrograms();
  }
  return {
    ...common,
    seconds: Math.round((performance.now() - beganMs) / 1000),
    foreignShare: await foreignShare(),
    outcomes,
    left,
    ...(failure !== undefined && { failure }),
  };
}

async function measureInto(options: CellOptions, outcomes: Outcome[], left: Record<string, string>): Promise<void> {
  const { side, plan, workFolder, report } = options;
  const record = (workload: string, figures: Figures) => {
    outcomes.push({ workload, figures });
    return Promise.resolve();
  };
  const only = (workloads: readonly string[]) => ({ ...options, plan: { ...plan, workloads } });
  const apart = plan.workloads.filter((name) => known.some((one) => one.name === name && one.hasOwnCluster));
  for (const name of apart) {
    const session = await openSession(side, { folder: path.join(workFolder, name), report });
    await measureLoaded(session, only([name]), record, left).finally(session.close);
  }
  const others = plan.workloads.filter((name) => !apart.includes(name));
  if (others.length > 0) await measurePlainRoutes(only(others), record, left);
}

async function measurePlainRoutes(options: CellOptions, record: Recorder, left: Record<string, string>): Promise<void> {
  const { side, routes, plan, workFolder, snapshots, report } = options;
  const snapshot = snapshots === undefined ? undefined : path.join(snapshots, `${side.name}-${routes}`);
  const isThere = snapshot !== undefined && existsSync(snapshot);
  const loadsAnew = plan.workloads.includes("W1") && isCreated(side.name, routes);
  if (snapshot === undefined || !isThere || loadsAnew) {
    const session = await openSession(side, { folder: path.join(workFolder, "load"), report });
    try {
      await load(session, options, record);
      if (snapshot === undefined) {
        await measureLoaded(session, options, record, left);
        return;
      }
    } finally {
      await session.close();
    }
    if (!isThere) {
      await mkdir(path.dirname(snapshot), { recursive: true });
      await session.bed.keep(snapshot);
    }
  }
  if (plan.workloads.every((name) => name === "W1")) return;
  const session = await openSession(side, { folder: path.join(workFolder, "measured"), snapshot, report });
  try {
    await session.startSide();
    await session.startEnvoy();
    const last = routeName(routes - 1);
    await until("the last route answers", () => ask(last).then(isOk, () => false), { withinMs: startTimeoutMs });
    await measureLoaded(session, options, record, left);
  } finally {
    await session.close();
  }
}

type Recorder = (workload: string, figures: Figures) => Promise<void>;

async function load(session: Session, { side, routes, plan }: CellOptions, record: Recorder): Promise<void> {
  await session.startSide();
  await session.startEnvoy();
  if (plan.workloads.includes("W1")) await session.quiet(firstCalmMs);
  if (isCreated(side.name, routes)) {
    const figures = await loadRoutes(session, routes);
    if (plan.workloads.includes("W1")) await record("W1", figures);
  } else {
    // The implementation writes the first route's status, and the other routes get copies.
    await loadRoutes(session, 1);
    await seedRoutes(session, 1, routes);
  }
}

async function measureLoaded(
  session: Session,
  { side, routes, plan, soakMs, report }: CellOptions,
  record: Recorder,
  left: Record<string, string>,
): Promise<void> {
  let wantedMs = firstCalmMs;
  for (const workload of known) {
    if (!plan.workloads.includes(workload.name)) continue;
    const reason = workload.whyNot?.(session);
    if (reason !== undefined) {
      left[workload.name] = reason;
      continue;
    }
    if (!workload.hasOwnCluster) await session.quiet(wantedMs);
    wantedMs = calmMs;
    const beganMs = performance.now();
    try {
      await workload.run({ session, routes, changes: plan.changes, soakMs, report, record });
    } catch (error) {
      // A change without effect is a result too; the other workloads still run.
      if (!(error instanceof NotSeen)) throw error;
      left[workload.name] = error.message;
    }
    report(`${side.name}, ${routes} routes, ${workload.name}: ${Math.round((performance.now() - beganMs) / 1000)} s`);
  }
}
