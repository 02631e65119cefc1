// Creates all routes.
import { ask, askUntil, isNotFound, isOk } from "./asking.ts";
import { inParallel, objectPath } from "./cluster-writer.ts";
import { costFigures } from "./figures.ts";
import { route, routeName } from "./objects.ts";
import { until } from "./program.ts";
import { seedObjects, untilCached } from "./seed.ts";
import type { Session } from "./session.ts";
import type { Figures } from "./workload.ts";

const creators = 8;
/** Ten times what the slowest needs. */
const timeoutMs = (routes: number): number => 60_000 + 200 * routes;

/** Creates the routes, and measures the time until the last one responds and all have statuses. */
export async function loadRoutes(session: Session, to: number): Promise<Figures> {
  const { writer, watch, side } = session;
  const indexes = Array.from({ length: to }, (_, at) => at);
  const last = routeName(to - 1);
  const withinMs = timeoutMs(to);
  const state = () =>
    `${watch.routes()} routes seen, ${watch.withStatus()} with a status, ${watch.attachedRoutes()} attached`;
  const { result, cost } = await session.measure(async () => {
    const beganMs = performance.now();
    await inParallel(indexes, creators, (index) => writer.create(route(routeName(index))));
    const createdMs = performance.now();
    const done: Record<string, number> = { createMs: createdMs - beganMs };
    const since = async (name: string, isSo: () => Promise<boolean> | boolean) => {
      await until(name, isSo, { withinMs, state });
      done[name] = performance.now() - createdMs;
    };
    await Promise.all([
      since("lastRouteMs", () => ask(last).then(isOk, () => false)),
      ...(side.writesStatuses
        ? [
            since("attachedMs", () => watch.attachedRoutes() === to),
            since("statusesMs", () => watch.withStatus() === to),
          ]
        : []),
    ]);
    return done;
  });
  return { ...result, routes: indexes.length, ...costFigures(cost) };
}

/** Adds routes much faster than the API server would, with the status of the first one. It restarts the implementation. */
export async function seedRoutes(session: Session, from: number, to: number): Promise<void> {
  const { side, writer, watch } = session;
  const last = routeName(to - 1);
  const status = await statusOf(session, routeName(0));
  await session.stopSide();
  await seedObjects(
    Array.from({ length: to - from }, (_, at) => route(routeName(from + at))),
    status,
  );
  await untilCached(writer, route(last));
  await session.startSide();
  await askUntil(last, isOk, isNotFound, { everyMs: 50 });
  if (side.writesStatuses) await until("all routes are attached", () => watch.attachedRoutes() === to);
  await session.quiet();
}

export async function statusOf({ writer }: Session, name: string): Promise<unknown> {
  const read = await writer.read(objectPath(route(name)));
  return (read as { readonly status?: unknown }).status;
}
