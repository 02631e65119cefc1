// One route to a fast backend: the most requests that two workers answer, and latency at a fixed rate, in turns with a bare Envoy.
import type { CellOptions, Outcome } from "../cluster/cell.ts";
import { loadRoutes } from "../cluster/load.ts";
import { hostOf, httpPort, route } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { labels } from "../cluster/report-rows.ts";
import { openSession } from "../cluster/session.ts";
import type { Comparison } from "../comparison.ts";
import { startUnpinnedEnvoy } from "../traffic/bare-envoy.ts";
import { cores } from "../traffic/cores.ts";
import { buildGenerator, type LoadGenerator, requireSuccess } from "../traffic/generator.ts";
import { httpService, podPort } from "../traffic/objects.ts";
import { fixedRate } from "../traffic/scenarios.ts";
import { serve } from "../traffic/serve.ts";
import { connectionCounts, formatThroughput, publicSides } from "./report.ts";

const workers = 2;

async function measureTurn(
  { generator, turns }: { readonly generator: LoadGenerator; readonly turns: number },
  { side, workFolder, report }: CellOptions,
  outcomes: Outcome[],
): Promise<void> {
  await using started = new AsyncDisposableStack();
  started.defer((await generator.serve(hostAddress, podPort, cores.all)).stop);
  const reference = started.use(await startUnpinnedEnvoy(workFolder, 11_000, workers));
  const session = await openSession(side, { folder: workFolder, report });
  started.defer(session.close);
  await session.startSide();
  await session.startEnvoy(workers);
  await loadRoutes(session, 1);
  started.use(await serve(session, [...httpService("fast", podPort), route("traffic", { backend: "fast" })]));
  const proxy = { port: httpPort, pid: side.envoyOptions ? session.envoy().program.pid : session.sidePid() };
  const job = { protocol: "http1", hosts: [hostOf("traffic")], cores: cores.all, turns, turnMs: 250 } as const;
  const loads = [
    ...connectionCounts.map((connections) => [`traffic ${connections}`, { ...job, connections }] as const),
    ["traffic paced", { ...job, ...fixedRate }] as const,
  ];
  for (const [workload, load] of loads) {
    const [bare, own] = await generator.send([reference, proxy], load);
    requireSuccess(workload, [bare, own]);
    const ratios = { rateRatio: own.perSecond / bare.perSecond, p99Ratio: own.p99Us / bare.p99Us };
    outcomes.push({ workload, figures: { perSecond: own.perSecond, p99Ms: own.p99Us / 1000, ...ratios } });
    report(`  ${workload}`);
  }
}

export const throughput: Comparison = {
  name: "throughput",
  summary: "Measures the most requests that two workers answer, relative to a bare Envoy. Traefik needs micromamba.",
  sides: publicSides,
  labels,
  routes: 1,
  seconds: () => 80,
  prepare: async (isSmoke) => {
    const load = { generator: await buildGenerator(console.error), turns: isSmoke ? 2 : 24 };
    return (cell, outcomes) => measureTurn(load, cell, outcomes);
  },
  parts: (cells) => ({ figures: formatThroughput(cells) }),
};
