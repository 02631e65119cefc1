// The main workloads of the cluster benchmark: the set-up that the manual recommends.
import { objectPath } from "../cluster/cluster-writer.ts";
import { hostOf, httpsPort, routeName } from "../cluster/objects.ts";
import { probeEdits } from "../cluster/probes.ts";
import { until } from "../cluster/program.ts";
import type { Session } from "../cluster/session.ts";
import type { Workload } from "../cluster/workload.ts";
import { countMeanInstructions } from "../counts/instructions.ts";
import { counted } from "../instructions/counted-envoy.ts";
import { populate, untilServed } from "./populate.ts";
import { acceptingGzip, askAsUser, createTlsAgent, password, serveBackend, verifyRoutes } from "./requests.ts";
import { filteredEvery, filteredRoute, setupOf } from "./setups.ts";

const whyNot: Workload["whyNot"] = ({ side }) => (side.guard ? undefined : "the floor has no filters");

export const production: Workload = {
  name: "production",
  title: "a start and changed routes in examples/production",
  hasOwnCluster: true,
  whyNot,
  run: async ({ session, routes, changes, record, report }) => {
    await using started = new AsyncDisposableStack();
    await serveBackend(started);
    await populate(session, routes);
    report("  all objects are stored");

    const { result: readyMs, cost } = await session.measure(async () => {
      const beganMs = performance.now();
      await session.startSide();
      const elapsedMs = performance.now() - beganMs;
      await session.startEnvoy();
      await untilServed(routes - 1);
      return elapsedMs;
    });
    const { wallMs, sideCpuMs, envoyCpuMs, bytes, writes } = cost;
    const statusWrites = Object.entries(writes).reduce((sum, [key, n]) => (key.endsWith("/status") ? sum + n : sum), 0);
    const start = { ms: wallMs, readyMs, sideCpuMs, envoyCpuMs, bytes, statusWrites };
    await record("production start", { ...start, ...(await peaksOf(session)) });
    report("  started");
    await verifySplit(session, routes);

    const filtered = Math.ceil(routes / filteredEvery);
    let edits = 0;
    const edit = () => {
      const version = `v${++edits}`;
      const name = routeName(((edits * 7919) % filtered) * filteredEvery);
      return { version, object: filteredRoute(session.side, name, version) };
    };
    // The first change may wait for work that is left from the start.
    await probeEdits(session, 1, edit, { client: askAsUser });
    // Nothing watches the routes any more, so their status writes are not counted.
    const { routeStatusWrites: _, ...figures } = await probeEdits(session, changes("production"), edit, {
      client: askAsUser,
    });
    const peaks = await peaksOf(session);
    // A budget would refuse the last routes first.
    await verifyRoutes(session, [0, 1, (filtered - 1) * filteredEvery, routes - 1]);
    await record("production change", { ...figures, ...peaks });
  },
};

export const productionRequest: Workload = {
  name: "production-request",
  title: "the instructions of a request there (needs Valgrind)",
  hasOwnCluster: true,
  whyNot,
  run: async ({ session, routes, record }) => {
    await using started = new AsyncDisposableStack();
    await serveBackend(started);
    await populate(session, routes);
    await session.startSide();
    await session.startEnvoy(1, counted);
    await untilServed(routes - 1);
    await verifySplit(session, routes);
    await verifyRoutes(session, [0, 1]);
    const count = (headers: Readonly<Record<string, string>>) =>
      countMeanInstructions(
        session.bed.folder,
        { port: httpsPort, host: hostOf(routeName(1)), headers },
        createTlsAgent(),
      );
    await record("production-request", { uncompressed: await count(password), compressed: await count(acceptingGzip) });
  },
};

async function peaksOf(session: Session) {
  const { side, envoy } = await session.memory();
  return { sidePeakMiB: side.peakMiB, envoyPeakMiB: envoy.peakMiB };
}

type Listener = { readonly name: string; readonly conditions: readonly Readonly<Record<string, string>>[] };

/** A table that stays whole serves the same responses, so only the status tells. */
async function verifySplit({ side, writer }: Session, routes: number): Promise<void> {
  if (side.name !== "ours" || routes < 100) return;
  let condition: Listener["conditions"][number] | undefined;
  const isSplit = async () => {
    const { status } = (await writer.read(objectPath(setupOf(side).gateway))) as { status: { listeners: Listener[] } };
    const listener = status.listeners.find(({ name }) => name === "https");
    condition = listener?.conditions.find(({ type }) => type === "SplitRouteTable");
    return condition?.["status"] === "True";
  };
  await until("the table is split", isSplit, { everyMs: 200, state: () => JSON.stringify(condition) });
}
