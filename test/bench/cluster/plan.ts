// What a run measures by default: the figures of docs/performance/README.md, and nothing else. Only the comparison that the README
// leads with is repeated in later rounds. Other workloads run if they are asked for.
import type { SideName } from "./sides/side.ts";

export type Plan = {
  /** Names of workloads; W1 runs before the others. */
  readonly workloads: readonly string[];
  /** How many changes are measured one after the other; of W12, how many cycles of the watches. */
  readonly changes: (workload: string) => number;
  /** The estimated duration. Only the proportions matter. */
  readonly seconds: number;
};

export type PlanOptions = {
  /** Overrides the plan's workloads. */
  readonly workloads?: readonly string[];
  /** The maximum number of changes of each kind. */
  readonly mostChanges: number;
  readonly isSmoke?: boolean;
};

/** The route count of the workloads with plain routes. */
const allAt = 1_000;
/** The route count at which instructions are counted, since Envoy loads routes slowly under Valgrind. */
export const countedAt = 100;
/** Up to this many routes are created through the API server. More are written directly to etcd. */
const mostCreated = 5_000;

/** Workloads with a fixed number of changes. */
const own: Readonly<Record<string, number>> = { W3: 50, W6: 10 };

export function planOf(
  side: SideName,
  routes: number,
  round: number,
  { workloads, mostChanges, isSmoke }: PlanOptions,
): Plan {
  const cycles = round === 1 && routes === allAt && !isSmoke ? 1 : 0;
  const changes = (workload: string) =>
    Math.min(mostChanges, workload === "W12" ? cycles : (own[workload] ?? probesOf(side, routes)));
  return {
    workloads: workloads ?? usual(side, routes, round),
    changes,
    seconds: secondsOf(side, routes),
  };
}

/** Whether its routes are made through the API server, which costs a minute at ten thousand. */
export const isCreated = (side: SideName, routes: number): boolean => routes <= (side === "null" ? allAt : mostCreated);

function usual(side: SideName, routes: number, round: number): readonly string[] {
  if (routes > mostCreated) return side === "null" ? [] : ["production"];
  if (round > 1) return [];
  if (routes === countedAt) return side === "null" ? [] : ["production-request"];
  if (side === "null") return ["W2", "W4"];
  return ["production", "W1", "W2", "W3", "W4", "W6", "W7"];
}

function probesOf(side: SideName, routes: number): number {
  if (side === "ours") return 20;
  if (side === "null") return 12;
  return routes > mostCreated ? 6 : routes > allAt ? 8 : routes > 100 ? 12 : 20;
}

function secondsOf(side: SideName, routes: number): number {
  if (routes === countedAt) return 80;
  return routes <= mostCreated && side === "null" ? 45 : 140;
}
