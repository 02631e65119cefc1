// Plays a round: requests begin to wait, Envoy gets the edits, some clients leave, and the others go on.
import { patienceMs, until } from "../../../support/wait.ts";
import { type Client, type Clients, createClients } from "./clients.ts";
import { judge } from "./judge.ts";
import { type Place, traitsOf } from "./places.ts";
import type { Proxy } from "./proxy.ts";
import { type Round, statesOf } from "./rounds.ts";
import type { Servers } from "./servers.ts";
import { passerBy, type Visit, visitsAt } from "./visits.ts";

export type Result = {
  readonly faults: readonly string[];
  readonly requests: number;
  /** The place of each request that was still waiting after the first edit. */
  readonly held: readonly Place[];
};

type Open = { readonly visit: Visit; readonly client: Client };

const statistics = {
  // The admin interface counts its own requests, too.
  requests: String.raw`^http\..*downstream_rq_active$`,
  drained: String.raw`^listener_manager\.listener_(modified|removed|in_place_updated)$`,
  warming: String.raw`^listener_manager\.total_listeners_warming$`,
  draining: String.raw`^listener_manager\.total_(listeners|filter_chains)_draining$`,
  removedClusters: String.raw`^cluster_manager\.cluster_removed$`,
  timeouts: String.raw`upstream_rq_timeout$`,
};

const isOpen = ({ client }: Open) => client.outcome() === undefined;

async function areAllWaiting(all: readonly Open[], proxy: Proxy, { gate }: Servers): Promise<boolean> {
  const open = all.filter(isOpen);
  const haveArrived = Map.groupBy(open, ({ visit }) => visit.place)
    .entries()
    .every(([place, { length }]) => {
      const { holder, isShared } = traitsOf(place);
      return holder === undefined || gate.countAt(place) >= (isShared || place === "login" ? 1 : length);
    });
  return haveArrived && (await proxy.count(statistics.requests)) > open.length;
}

/** Freed memory keeps its content until it is used again, which other requests see to. */
const stirMemory = (clients: Clients) =>
  Promise.all(
    Array.from({ length: 16 }, (_, at) => clients.send(passerBy("/quick", at % 2 ? "HTTP/2" : "HTTP/1.1")).ended),
  );

/** Waits until no new connection can get a listener that is about to close it. */
async function untilSteady(proxy: Proxy, clients: Clients): Promise<void> {
  const pattern = proxy.drainsFast ? `${statistics.warming}|${statistics.draining}` : statistics.warming;
  await until(async () => proxy.hasDied() || (await proxy.count(pattern)) === 0, patienceMs);
  // Workers apply a change only after Envoy has acknowledged it.
  await stirMemory(clients);
}

/** The result tells whether the counters have risen since this call. */
async function followCounters(proxy: Proxy, pattern: string): Promise<() => Promise<boolean>> {
  const before = await proxy.count(pattern);
  return async () => (await proxy.count(pattern)) > before;
}

const describeVisit = ({ protocol, path, isStranger }: Visit) =>
  `${protocol} ${path}${isStranger ? " (a stranger)" : ""}`;

let played = 0;

export async function play(round: Round, proxy: Proxy, servers: Servers): Promise<Result> {
  const { gate, arrived } = servers;
  const states = statesOf(round);
  const tag = String(++played);
  await proxy.serve(round.from);
  using clients = createClients(proxy);
  using others = createClients(proxy);
  using cleaning = new DisposableStack();
  cleaning.defer(gate.open);
  await untilSteady(proxy, others);
  const visits = await Array.fromAsync(round.places, (place) => visitsAt(place, tag, others));
  const [haveDrained, haveTimedOut, haveRemoved] = await Promise.all([
    followCounters(proxy, statistics.drained),
    followCounters(proxy, statistics.timeouts),
    followCounters(proxy, statistics.removedClusters),
  ]);

  arrived.clear();
  gate.close();
  const all = visits.flat().map((visit) => ({ visit, client: clients.send(visit) }));
  await until(async () => proxy.hasDied() || (await areAllWaiting(all, proxy, servers)), patienceMs);
  let held: readonly Place[] | undefined;
  for (const state of states.slice(1)) {
    await proxy.serve(state);
    held ??= all.filter(isOpen).map(({ visit }) => visit.place);
    await stirMemory(others);
  }
  if (round.lingers) await others.send(passerBy("/clock", "HTTP/1.1")).ended;

  for (const { visit, client } of all) if (visit.leaves) client.leave();
  // After this, Envoy has seen them leave.
  await stirMemory(others);
  gate.open();
  const staying = all.filter(({ visit }) => !visit.leaves);
  for (const { client } of staying) client.goOn();
  // The judge reports those that hang.
  await until(() => !staying.some(isOpen), patienceMs).catch(() => undefined);
  await stirMemory(others);
  // A dying Envoy takes a moment to write its backtrace.
  await until(async () => proxy.hasDied() || (await proxy.count(statistics.requests)) > 0, patienceMs);

  const hasDied = proxy.hasDied();
  const ofRound = {
    states,
    mayBeCut: hasDied || (proxy.drainsFast && (await haveDrained())),
    hasLoginTimedOut: await haveTimedOut(),
    hasRemovedClusters: await haveRemoved(),
  };
  const faults = all.flatMap(({ visit, client }) => {
    const fault = judge(visit, client.outcome(), { ...ofRound, hasReachedBackend: arrived.has(visit.path) });
    return fault === undefined ? [] : `${describeVisit(visit)} ${fault}`;
  });
  return { faults: hasDied ? ["ENVOY HAS DIED", ...faults] : faults, requests: all.length, held: held ?? [] };
}
