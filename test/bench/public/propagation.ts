import { spreadFigures } from "../cluster/figures.ts";
import { probeRoute } from "../cluster/probes.ts";
import type { Figures } from "../cluster/workload.ts";
import { spread } from "../statistics.ts";
import type { Turn } from "./turn.ts";

const mostProbes = 100;

/** Creates each route when the one before it answers. A slow implementation gets fewer. */
export async function probeRoutes({ session, lengthMs }: Turn, prefix: string): Promise<Figures> {
  const times: number[] = [];
  let wrong = 0;
  for (const endMs = performance.now() + lengthMs / 2; times.length < mostProbes && performance.now() < endMs;) {
    const asked = await probeRoute(session, `${prefix}-${times.length}`);
    times.push(asked.ms);
    wrong += asked.wrong;
  }
  return { ...spreadFigures(spread(times)), probes: times.length, wrong };
}
