// Keeps a full run short: slow workloads make fewer changes, and workloads that do not depend on the route count run at one count,
// in the first round. Later rounds repeat only the start at that count.
import type { SideName } from "./sides/side.ts";

export type Plan = {
  /** Names of workloads; W1 and W11 run before and after the others. */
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

/** The route count for workloads that run at only one count. */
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
  const cycles = round === 1 && routes === allAt && side !== "ours-split" && !isSmoke ? 1 : 0;
  const changes = (workload: string) =>
    Math.min(mostChanges, workload === "W12" ? cycles : (own[workload] ?? probesOf(side, routes)));
  return {
    workloads: workloads ?? [...ofProduction(side, routes, round), ...usual(side, routes, round)],
    changes,
    seconds: secondsOf(side, routes, round),
  };
}

/** Whether its routes are made through the API server, which costs a minute at ten thousand. */
export const isCreated = (side: SideName, routes: number): boolean => routes <= (side === "null" ? allAt : mostCreated);

function ofProduction(side: SideName, routes: number, round: number): readonly string[] {
  if (side === "null" || side === "envoy-gateway-qps-500") return [];
  if (routes === countedAt) return round === 1 ? ["production-request"] : [];
  return routes === allAt || routes > mostCreated ? ["production"] : [];
}

function usual(side: SideName, routes: number, round: number): readonly string[] {
  // Split tables are for many routes, and differ in what a change and a start cost Envoy.
  if (side === "ours-split") return routes >= allAt ? ["W2", "W4", "W12", "W10"] : [];
  // This variant differs only in how fast it writes statuses.
  if (side === "envoy-gateway-qps-500") return routes >= allAt && isCreated(side, routes) && round === 1 ? ["W1"] : [];
  const always = round === 1 && isCreated(side, routes) ? ["W1", "W2", "W4"] : ["W2", "W4"];
  if (routes === allAt && round > 1) return side === "null" ? [] : ["W10"];
  if (side === "null") return routes > mostCreated ? [...always, "W10"] : always;
  if (routes === allAt) return [...always, "W3", "W5", "W16", "W6", "W7", "W15", "W8-checked", "W12", "W10", "W11"];
  // Other routes would hide what the hosts with a login cost.
  if (routes === 1)
    return [...always, "W16", "W14", "W12", "W10", ...(side === "ours" && round === 1 ? ["W17", "W18"] : [])];
  return routes > mostCreated ? [...always, "W16", "W12", "W10"] : always;
}

function probesOf(side: SideName, routes: number): number {
  if (side === "ours" || side === "ours-split") return 20;
  if (side === "null") return 12;
  return routes > mostCreated ? 6 : routes > allAt ? 8 : routes > 100 ? 12 : 20;
}

function secondsOf(side: SideName, routes: number, round: number): number {
  const perRoute: Readonly<Record<SideName, number>> = {
    ours: 0.004,
    "ours-split": 0.004,
    null: 0.002,
    "envoy-gateway": 0.013,
    "envoy-gateway-qps-500": 0.01,
    traefik: 0.013,
  };
  return 30 + routes * perRoute[side] + (routes === allAt && round === 1 ? 430 : 0);
}
