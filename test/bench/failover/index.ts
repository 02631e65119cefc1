// What clients notice when a primary fails and returns.
import type { Cell, CellOptions, Outcome } from "../cluster/cell.ts";
import { pause, until } from "../cluster/program.ts";
import { formatSpread, spreadOf } from "../cluster/report-figures.ts";
import { count, labels } from "../cluster/report-rows.ts";
import { table } from "../cluster/report-tables.ts";
import { openSession } from "../cluster/session.ts";
import type { Comparison } from "../comparison.ts";
import { buildGenerator, type LoadGenerator } from "../traffic/generator.ts";
import { serve } from "../traffic/serve.ts";
import { type Primary, startPrimary } from "./primary.ts";
import { figuresOf, type Phase, startRequests, type Taker } from "./requests.ts";
import { setups, withBackends } from "./setups.ts";

type Event = {
  readonly title: string;
  readonly happen: (primary: Primary) => Promise<void>;
  /** Who should get the requests afterwards. Undefined: either. */
  readonly taker?: Taker;
  readonly lengthMs: number;
};

/** Ends with the primary up. */
const flapping = (change: "setRunning" | "setReady") => async (primary: Primary) => {
  for (let left = 5; left > 0; left--)
    for (const isUp of [false, true]) await Promise.all([primary[change](isUp), pause(1_000)]);
};

const event = (title: string, change: keyof Primary & string, isUp: boolean, lengthMs: number): Event => ({
  title,
  happen: (primary) => primary[change](isUp),
  taker: isUp ? "primary" : "standby",
  lengthMs,
});

/** Flapping comes last, because each ejection makes the peer's next one longer. */
const events: Readonly<Record<string, Event>> = {
  unready: event("the pods turn unready", "setReady", false, 3_000),
  ready: event("they are ready again", "setReady", true, 4_000),
  killed: event("the pods are killed", "setRunning", false, 5_000),
  restarted: event("they run again", "setRunning", true, 14_000),
  gone: event("their node is gone", "setReachable", false, 17_000),
  back: event("it is back", "setReachable", true, 14_000),
  readinessFlaps: {
    title: "their readiness flaps, five times in 10 s",
    happen: flapping("setReady"),
    lengthMs: 11_000,
  },
  flaps: { title: "they are killed five times in 10 s", happen: flapping("setRunning"), lengthMs: 11_000 },
};

async function measureTurn(generator: LoadGenerator, cell: CellOptions, outcomes: Outcome[]): Promise<void> {
  const { side, workFolder, report } = cell;
  await using started = new AsyncDisposableStack();
  const own = setups.filter((setup) => setup.side === side.name);
  const session = await openSession(
    { ...side, start: (bed) => side.start(bed, withBackends) },
    { folder: workFolder, report },
  );
  started.defer(session.close);
  const primary = started.use(await startPrimary(generator, session.writer));
  await session.startSide();
  await session.startEnvoy(1);
  for (const { objects } of own) started.use(await serve(session, objects));
  // Envoy Gateway checks a cluster only once a minute until it has had a request, so the policies come after one.
  for (const { policy } of own) await session.writer.create(policy);
  const hasChecks = async () =>
    /health_check\.attempt: [1-9]/.test(await session.envoy().admin("/stats?filter=health_check"));
  await until("Envoy checks the primary", hasChecks);
  await session.quiet(1_600);

  const running = own.map(({ name }) => ({ name, stop: startRequests(name) }));
  const phases = new Map<string, Phase>();
  try {
    await pause(3_000);
    for (const [name, { happen, taker, lengthMs }] of Object.entries(events)) {
      report(`  ${name}`);
      const fromMs = performance.now();
      await Promise.all([happen(primary), pause(lengthMs)]);
      phases.set(name, { fromMs, toMs: performance.now(), taker });
    }
  } finally {
    for (const { stop } of running) void stop();
  }
  for (const { name: setup, stop } of running) {
    const samples = await stop();
    for (const [name, phase] of phases)
      outcomes.push({ workload: `${setup} ${name}`, figures: figuresOf(samples, phase) });
  }
}

const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

function formatEvents(cells: readonly Cell[]): string {
  const outcomes = cells.flatMap((cell) => cell.outcomes);
  const textOf = (name: string) => {
    const found = outcomes.filter(({ workload }) => workload === name);
    const text = (figure: string, format = count) =>
      formatSpread(spreadOf(found.flatMap(({ figures }) => figures[figure] ?? [])), format);
    return [text("failed"), text("slow"), text("settledMs", seconds)].filter((part) => part !== "").join(", ");
  };
  const lines = Object.entries(events).map(([name, { title }]) =>
    [title].concat(setups.map((setup) => textOf(`${setup.name} ${name}`))),
  );
  return table(["", ...setups.map(({ title }) => title)], lines);
}

export const failover: Comparison = {
  name: "failover",
  summary: "Measures failed requests and seconds when a primary dies, returns and flaps. Needs nft.",
  sides: ["ours", "envoy-gateway"],
  labels,
  routes: 1,
  seconds: () => 110,
  prepare: async () => {
    const generator = await buildGenerator(console.error);
    return (cell, outcomes) => measureTurn(generator, cell, outcomes);
  },
  parts: (cells) => ({ figures: formatEvents(cells) }),
};
