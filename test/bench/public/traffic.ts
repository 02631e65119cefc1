// One route to a fast backend: the most requests that two workers answer, and latency at a fixed rate.
import { hostOf, httpPort, route } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { cores } from "../traffic/cores.ts";
import { requireSuccess } from "../traffic/generator.ts";
import { httpService, podPort } from "../traffic/objects.ts";
import { fixedRate } from "../traffic/scenarios.ts";
import { serve } from "../traffic/serve.ts";
import type { Turn } from "./turn.ts";

export const connectionCounts = [1, 16, 512] as const;

export async function measureTraffic({ session, generator, lengthMs, record }: Turn): Promise<void> {
  await using started = new AsyncDisposableStack();
  started.defer((await generator.serve(hostAddress, podPort, cores.all)).stop);
  started.use(await serve(session, [...httpService("fast", podPort), route("traffic", { backend: "fast" })]));
  const pid = session.side.envoyOptions ? session.envoy().program.pid : session.sidePid();
  const job = {
    protocol: "http1",
    hosts: [hostOf("traffic")],
    cores: cores.all,
    turns: 5,
    turnMs: lengthMs / 30,
  } as const;
  const loads = [
    ...connectionCounts.map((connections) => [`traffic ${connections}`, { ...job, connections }] as const),
    ["traffic paced", { ...job, ...fixedRate, turnMs: lengthMs / 6 }] as const,
  ];
  for (const [workload, load] of loads) {
    const [result] = await generator.send([{ port: httpPort, pid }], load);
    requireSuccess(workload, [result]);
    record(workload, { perSecond: result.perSecond, p99Ms: result.p99Us / 1000 });
  }
}
