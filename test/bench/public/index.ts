// The tests of https://github.com/howardjohn/gateway-api-bench, by its method, for implementations with any proxy.
import type { CellOptions, Outcome } from "../cluster/cell.ts";
import { loadRoutes } from "../cluster/load.ts";
import { labels } from "../cluster/report-rows.ts";
import { openSession } from "../cluster/session.ts";
import { changeUnderLoad } from "../cluster/under-load.ts";
import type { Comparison } from "../comparison.ts";
import { buildGenerator } from "../traffic/generator.ts";
import { measureFlapping } from "./flapping.ts";
import { probeRoutes } from "./propagation.ts";
import { formatPublic, publicSides } from "./report.ts";
import { measureRouteScale } from "./route-scale.ts";
import type { Turn } from "./turn.ts";

type Load = Pick<Turn, "generator" | "lengthMs"> & { readonly changes: number };

async function measureTurn(
  load: Load,
  { side, routes, workFolder, report }: CellOptions,
  outcomes: Outcome[],
): Promise<void> {
  await using started = new AsyncDisposableStack();
  const session = await openSession(side, { folder: workFolder, report });
  started.defer(session.close);
  const record: Turn["record"] = (workload, figures) => {
    outcomes.push({ workload, figures });
    report(`  ${workload}`);
  };
  const turn = { ...load, session, record };
  await session.startSide();
  await session.startEnvoy(2);
  await loadRoutes(session, 1);
  await measureFlapping(turn);
  record("change", await changeUnderLoad(session, load.changes));
  record("probe", await probeRoutes(turn, "idle"));
  // Peak memory must not include that of the tests above.
  await session.stopEnvoy();
  await session.stopSide();
  await session.startSide();
  await session.startEnvoy(2);
  await measureRouteScale(turn, routes);
}

export const publicBenchmark: Comparison = {
  name: "public",
  summary:
    "Runs the tests of gateway-api-bench: a flapping pod, changes, and 5,000 routes with churn. Traefik needs micromamba.",
  sides: publicSides,
  labels,
  routes: 5_000,
  seconds: (side) => (side === "traefik" ? 1_400 : 450),
  prepare: async (isSmoke) => {
    const sizes = isSmoke ? { lengthMs: 6_000, changes: 2 } : { lengthMs: 60_000, changes: 10 };
    const load = { generator: await buildGenerator(console.error), ...sizes };
    return (cell, outcomes) => measureTurn(load, cell, outcomes);
  },
  parts: (cells) => ({ figures: formatPublic(cells) }),
};
