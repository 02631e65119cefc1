// The steps of a canary. They reach nothing new, so they wait for no guards.
import { spread } from "../statistics.ts";
import { askUntil, isNotFound, isOk } from "./asking.ts";
import { perChange, spreadFigures } from "./figures.ts";
import { endpointSlice, route, services } from "./objects.ts";
import type { Session } from "./session.ts";
import type { Figures, Workload } from "./workload.ts";

const name = "canary";

/** Both weights stay positive, but one request shows which is the large one. */
const favouring = (favourite: number) =>
  route(name, {
    backendRefs: services.map((service, at) => ({ name: service, port: 80, weight: at === favourite ? 1_000_000 : 1 })),
  });

export const weights: Workload = {
  name: "W16",
  title: "edits of weights, back to back",
  whyNot: ({ side }) => (side.writesStatuses ? undefined : "the floor knows one kind of route"),
  run: async ({ session, changes, record }) => record("W16", await shiftWeights(session, changes("W16"))),
};

async function shiftWeights(session: Session, changes: number): Promise<Figures> {
  const { writer, backends } = session;
  await writer.merge(endpointSlice(services[1], backends[1].port));
  await writer.create(favouring(0));
  await askUntil(name, isOk, isNotFound);
  await session.quiet();
  const times: number[] = [];
  let wrong = 0;
  const { cost } = await session.measure(async () => {
    for (let at = 1; at <= changes; at++) {
      const [asked] = await Promise.all([
        askUntil(name, ({ echo }) => echo?.backend === backends[at % 2]?.name, isOk),
        writer.merge(favouring(at % 2)),
      ]);
      times.push(asked.ms);
      wrong += asked.wrong;
    }
  });
  await writer.remove(route(name));
  await writer.merge(endpointSlice(services[1], backends[0].port));
  await session.quiet();
  // Rounded, because the operator also lists one kind every five seconds, whatever happens.
  return {
    ...spreadFigures(spread(times)),
    wrong,
    ...perChange(cost, changes),
    reads: Math.round(cost.reads / changes),
  };
}
