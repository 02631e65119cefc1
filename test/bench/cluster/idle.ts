import {
  bookmarksForLongWatch,
  longWatchSeconds,
  shortWatchSeconds,
} from "../../../operator/src/cluster/kubernetes/watch-times.ts";
import { pause } from "./program.ts";
import type { Session } from "./session.ts";
import type { Figures } from "./workload.ts";

/** By then, the watches have their lasting length, and V8 has collected the garbage of earlier work. */
const settleMs = 1_000 * bookmarksForLongWatch * shortWatchSeconds;

/** Measures a period without changes. CPU comes in bursts when watches end, so it counts only over whole cycles of them. */
export async function idle(session: Session, cycles: number): Promise<Figures> {
  const { cost } = await session.measure(() => pause(5_000));
  const { side, envoy } = await session.memory();
  return {
    ...(cycles > 0 && { cpuMsPerSecond: await cpuMsPerSecond(session, cycles * longWatchSeconds) }),
    // Includes keep-alive pings.
    bytes: cost.bytes,
    ...(cost.resources !== undefined && { resources: cost.resources }),
    statusWrites: cost.routeStatusWrites,
    sideMiB: side.residentMiB,
    sidePeakMiB: side.peakMiB,
    envoyMiB: envoy.residentMiB,
  };
}

async function cpuMsPerSecond({ sideCpuMs }: Session, seconds: number): Promise<number> {
  await pause(settleMs);
  const before = await sideCpuMs();
  await pause(1_000 * seconds);
  return ((await sideCpuMs()) - before) / seconds;
}
