// One Gateway with 100,000 routes and 50,000 endpoints: its cold start, memory and edits.
import { askUntil, isOk } from "./cluster/asking.ts";
import type { Cell, CellOptions, Outcome } from "./cluster/cell.ts";
import { inParallel } from "./cluster/cluster-writer.ts";
import { loadRoutes, statusOf } from "./cluster/load.ts";
import {
  backendPorts,
  endpointSlice,
  type KubernetesObject,
  route,
  routeName,
  service,
  versionHeader,
} from "./cluster/objects.ts";
import { pause, until } from "./cluster/program.ts";
import { spreadOf } from "./cluster/report-figures.ts";
import { labels, mebibytes, ms } from "./cluster/report-rows.ts";
import { table } from "./cluster/report-tables.ts";
import { seedObjects, untilCached } from "./cluster/seed.ts";
import { openSession, type Session } from "./cluster/session.ts";
import { formatSteps, measureMean, measureMedian } from "./cluster/steps.ts";
import type { Comparison } from "./comparison.ts";

const routesPerService = 200;
const endpointsPerService = 100;
const edits = 10;
const patience = { withinMs: 900_000, everyMs: 10 };
const anything = () => true;
const [fewerRoutes, mostRoutes] = [10_000, 100_000];
const maxGrowth = 12;

/** The rule of docs/reference/operator.md#memory. */
const limitMiB = (routes: number): number => 256 + (15 * routes) / 1024;

/** Nothing listens at these addresses, and no request is sent to their routes. */
const sliceOf = (at: number): KubernetesObject => ({
  ...endpointSlice(`app-${at}`, backendPorts[0]),
  endpoints: Array.from({ length: endpointsPerService }, (_, index) => {
    const number = at * endpointsPerService + index;
    return { addresses: [`198.18.${1 + Math.floor(number / 250)}.${1 + (number % 250)}`], conditions: { ready: true } };
  }),
});

/** The implementation writes the status of the first route, and the others get copies. The first and last have a real backend. */
async function populate(session: Session, routes: number): Promise<void> {
  const { writer } = session;
  await session.startSide();
  await session.startEnvoy();
  await loadRoutes(session, 1);
  const status = await statusOf(session, routeName(0));
  await session.stopSide();
  await session.stopEnvoy();
  session.watch.close();
  const services = Array.from({ length: Math.ceil(routes / routesPerService) }, (_, at) => at);
  await inParallel(services, 8, async (at) => {
    await writer.create(service(`app-${at}`));
    await writer.create(sliceOf(at));
  });
  const last = route(routeName(routes - 1));
  const others = Array.from({ length: routes - 2 }, (_, at) =>
    route(routeName(at + 1), { backend: `app-${at % services.length}` }),
  );
  await seedObjects([...others, last], status);
  await untilCached(writer, last);
}

/** Whether the operator has been idle for 10 s. V8 may still collect garbage later, which `measureMedian` allows for. */
async function isIdle(session: Session): Promise<boolean> {
  const beforeMs = await session.sideCpuMs();
  await pause(10_000);
  return (await session.sideCpuMs()) - beforeMs < 200;
}

async function measureTurn({ side, routes, workFolder, report }: CellOptions, outcomes: Outcome[]): Promise<void> {
  await using started = new AsyncDisposableStack();
  const session = await openSession(side.limitedTo?.(limitMiB(routes)) ?? side, { folder: workFolder, report });
  started.defer(session.close);
  const { writer, backends } = session;
  const step = async (
    workload: keyof typeof steps,
    count: number,
    work: () => Promise<unknown>,
    measure = measureMedian,
  ) => {
    outcomes.push({ workload, figures: await measure(session, count, work) });
    report(`  ${steps[workload]}`);
  };
  await populate(session, routes);
  report("  all objects are stored");

  async function start(): Promise<void> {
    await session.startSide();
    await session.startEnvoy();
    await askUntil(routeName(routes - 1), isOk, anything, { ...patience, everyMs: 100 });
  }
  await step("start", 1, start, measureMean);
  await until("the statuses are compared", () => isIdle(session), { withinMs: patience.withinMs });
  let count = 0;
  await step("route", edits, async () => {
    const version = `v${++count}`;
    await writer.merge(route(routeName(0), { version }));
    await askUntil(routeName(0), ({ headers }) => headers[versionHeader] === version, anything, patience);
  });
  await step("endpoint", edits, async () => {
    const { name, port } = backends[++count % 2 === 0 ? 0 : 1];
    await writer.merge(endpointSlice("app-a", port));
    await askUntil(routeName(0), ({ echo }) => echo?.backend === name, anything, patience);
  });
}

const steps = { start: "cold start", route: "a changed route", endpoint: "a changed endpoint" };

const growing = [
  ["cold start", "ms", ms],
  ["control plane peak memory", "sideMiB", mebibytes],
  ["Envoy peak memory", "envoyMiB", mebibytes],
] as const;

function formatGrowth(cells: readonly Cell[]): string {
  const lines = growing.map(([title, figure, format]) => {
    const [few = Number.NaN, many = Number.NaN] = [fewerRoutes, mostRoutes].map((routes) => {
      const outcomes = cells.flatMap((cell) => (cell.routes === routes ? cell.outcomes : []));
      const values = outcomes.flatMap(({ workload, figures }) => (workload === "start" ? (figures[figure] ?? []) : []));
      return spreadOf(values)?.median;
    });
    return [title, format(few), format(many), (many / few).toFixed(1), many <= maxGrowth * few ? "yes" : "**no**"];
  });
  return table(["", "10,000 routes", "100,000 routes", "factor", `at most ${maxGrowth}`], lines);
}

export const scale: Comparison = {
  name: "scale",
  summary: "Measures one Gateway with 100,000 routes and 50,000 endpoints: cold start, memory and edits.",
  sides: ["ours"],
  labels,
  routes: mostRoutes,
  fewerRoutes,
  seconds: () => 250,
  prepare: () => Promise.resolve(measureTurn),
  parts: (cells) => ({
    figures: formatSteps(
      steps,
      cells.filter(({ routes }) => routes === mostRoutes),
    ),
    growth: formatGrowth(cells),
  }),
};
