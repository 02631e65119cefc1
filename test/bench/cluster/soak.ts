// Looks for leaks: routes and endpoints change for a long time, and routes and guards come and go under new names. The
// number of objects stays constant.
import { endpointSlice, type KubernetesObject, route, routeName } from "./objects.ts";
import { pause } from "./program.ts";
import type { Session } from "./session.ts";
import type { Side } from "./sides/side.ts";
import { type Slope, slopeOf } from "./slope.ts";
import type { Figures, Workload } from "./workload.ts";

/** For routes and for endpoints. */
const changesPerSecond = 10;
/** For routes with their guards. Each is deleted once `keptApps` newer ones exist. */
const appsPerSecond = 2;
const keptApps = 40;
const samples = 40;
/** The share of the time that is ignored while caches fill and code is compiled. */
const warmUp = 0.25;

export const soak: Workload = {
  name: "W13",
  title: "the soak: routes and endpoints change, and routes with guards come and go, for a long time",
  run: async ({ session, routes, soakMs, report, record }) =>
    record("W13", await changeForLong(session, routes, soakMs, report)),
};

type Sample = {
  readonly hours: number;
  readonly residentMiB: number;
  readonly envoyMiB: number;
  readonly cpuMs: number;
  readonly heapMiB: number | undefined;
};

async function changeForLong(
  session: Session,
  routes: number,
  soakMs: number,
  report: (line: string) => void,
): Promise<Figures> {
  const { writer, backends } = session;
  const beganMs = performance.now();
  const endMs = beganMs + soakMs;
  const taken: Sample[] = [];
  const sample = async () => {
    // Read before the forced garbage collection, whose cost must not count.
    const cpuMs = await session.sideCpuMs();
    const memory = await session.memory();
    taken.push({
      hours: (performance.now() - beganMs) / 3_600_000,
      residentMiB: memory.side.residentMiB,
      envoyMiB: memory.envoy.residentMiB,
      cpuMs,
      heapMiB: await session.heapMiB(),
    });
  };
  const steadily = async (perSecond: number, change: (at: number) => Promise<void>) => {
    let at = 0;
    for (; performance.now() < endMs; at++) {
      await change(at);
      const dueMs = beganMs + ((at + 1) * 1000) / perSecond;
      if (dueMs > performance.now()) await pause(dueMs - performance.now());
    }
    return at;
  };
  const removeApp = async (at: number) => {
    for (const object of appOf(session.side, at).toReversed()) await writer.remove(object);
  };
  const sampling = async () => {
    for (let at = 0; at < samples; at++) {
      await pause(Math.max(0, beganMs + ((at + 1) * soakMs) / samples - performance.now()));
      await sample();
      if (at % 10 === 9) report(`${session.side.name}, W13: ${Math.round((100 * (at + 1)) / samples)} %`);
    }
  };
  const [edits, moves, apps] = await Promise.all([
    steadily(changesPerSecond, (at) => writer.merge(route(routeName((at * 7919) % routes), { version: `s${at}` }))),
    steadily(changesPerSecond, (at) => writer.merge(endpointSlice("app-a", backends[at % 2 === 0 ? 1 : 0].port))),
    steadily(appsPerSecond, async (at) => {
      for (const object of appOf(session.side, at)) await writer.create(object);
      if (at >= keptApps) await removeApp(at - keptApps);
    }),
    sampling(),
  ]);
  await writer.merge(endpointSlice("app-a", backends[0].port));
  for (let at = Math.max(0, apps - keptApps); at < apps; at++) await removeApp(at);
  await session.quiet();
  const counted = taken.slice(Math.floor(warmUp * taken.length));
  const over = (figure: (sample: Sample) => number | undefined): Slope | undefined =>
    slopeOf(counted.flatMap((one) => (figure(one) === undefined ? [] : [{ x: one.hours, y: figure(one) ?? 0 }])));
  return {
    minutes: soakMs / 60_000,
    edits,
    moves,
    apps,
    cpuMsPerSecond: ((counted.at(-1)?.cpuMs ?? 0) - (counted[0]?.cpuMs ?? 0)) / secondsOf(counted),
    ...slopeFigures(
      "heap",
      over(({ heapMiB }) => heapMiB),
    ),
    ...slopeFigures(
      "resident",
      over(({ residentMiB }) => residentMiB),
    ),
    ...slopeFigures(
      "envoy",
      over(({ envoyMiB }) => envoyMiB),
    ),
  };
}

/** A guard, if the implementation has any, and then its route. */
function appOf({ guard }: Side, at: number): readonly KubernetesObject[] {
  const name = `soak-${at}`;
  if (guard === undefined) return [route(name)];
  const object = guard.object(name, "192.0.2.0/24");
  const extension = guard.extension && { extension: { ...guard.extension, name } };
  return [{ ...object, metadata: { ...object.metadata, name } }, route(name, extension)];
}

const secondsOf = (all: readonly Sample[]): number => ((all.at(-1)?.hours ?? 0) - (all[0]?.hours ?? 0)) * 3600;

const slopeFigures = (name: string, slope: Slope | undefined): Figures =>
  slope === undefined
    ? {}
    : {
        [`${name}MiB`]: slope.mean,
        [`${name}MiBPerHour`]: slope.slope,
        [`${name}MiBPerHourNoise`]: slope.noise,
      };
