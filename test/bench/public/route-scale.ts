// Many namespaces whose applications each have a route, a Service and a pod, while routes and pods keep changing.
import { fieldsOf } from "../../../operator/src/core/lib/index.ts";
import { manifest } from "../../support/manifest.ts";
import { ask, askUntil, isOk } from "../cluster/asking.ts";
import { inParallel } from "../cluster/cluster-writer.ts";
import {
  backendPorts,
  endpointSlice,
  gateway,
  gatewayName,
  httpPort,
  type KubernetesObject,
  namespace,
  route,
  service,
} from "../cluster/objects.ts";
import { pause } from "../cluster/program.ts";
import type { Session } from "../cluster/session.ts";
import type { Figures } from "../cluster/workload.ts";
import { cpuMs, memory } from "../process-usage.ts";
import { probeRoutes } from "./propagation.ts";
import type { Turn } from "./turn.ts";

const appsPerNamespace = 100;
const appName = (app: number): string => `app${app}`;
const namespaceOf = (app: number): string => `team-${Math.floor(app / appsPerNamespace)}`;

const ofApp = (app: number, object: KubernetesObject): KubernetesObject => ({
  ...object,
  metadata: { ...object.metadata, namespace: namespaceOf(app) },
});

function routeOf(app: number, version = "0"): KubernetesObject {
  const own = route(appName(app), { backend: appName(app), version });
  return ofApp(app, { ...own, spec: { ...fieldsOf(own["spec"]), parentRefs: [{ name: gatewayName, namespace }] } });
}

const sliceOf = (app: number, port: number) => ofApp(app, endpointSlice(appName(app), port));

/** Returns the time from the last write until its route answers. */
async function createApps({ writer, side }: Session, apps: readonly number[]): Promise<number> {
  const listeners = [
    { name: "http", port: httpPort, protocol: "HTTP", allowedRoutes: { namespaces: { from: "All" } } },
  ];
  await writer.merge({ ...gateway(side.className), spec: { listeners } });
  for (const name of new Set(apps.map(namespaceOf))) await writer.create(manifest("Namespace", { name }));
  await inParallel(apps, 8, async (app) => {
    for (const object of [ofApp(app, service(appName(app))), sliceOf(app, backendPorts[0]), routeOf(app)])
      await writer.create(object);
  });
  // Traefik first writes the statuses, five a second, which takes a quarter of an hour.
  return (await askUntil(appName(apps.length - 1), isOk, () => true, { withinMs: 1_800_000, everyMs: 50 })).ms;
}

/** Changes a route each second, and an endpoint every other second, until the work is done. */
async function duringChurn<T>({ writer }: Session, apps: number, work: () => Promise<T>): Promise<T> {
  const done = new AbortController();
  const churn = async () => {
    for (let second = 1; !done.signal.aborted; second++) {
      const app = (second * 7919) % apps;
      const edits = [routeOf(app, String(Date.now())), ...(second % 2 === 0 ? [sliceOf(app, backendPorts[1])] : [])];
      await Promise.all([...edits.map((edit) => writer.merge(edit)), pause(1_000)]);
    }
  };
  const [result] = await Promise.all([work().finally(() => done.abort()), churn()]);
  return result;
}

/** The cores that the implementation uses meanwhile, and its peak memory. Without an Envoy, there are only the totals. */
async function usageDuring(session: Session, lengthMs: number): Promise<Figures> {
  const pids = [session.sidePid(), ...(session.side.envoyOptions ? [session.envoy().program.pid] : [])];
  const usages = await Promise.all(
    pids.map(async (pid) => {
      const beforeMs = await cpuMs(pid);
      await pause(lengthMs);
      return { percent: (100 * ((await cpuMs(pid)) - beforeMs)) / lengthMs, peakMiB: (await memory(pid)).peakMiB };
    }),
  );
  const [side, envoy] = usages;
  return {
    cpuPercent: usages.reduce((sum, { percent }) => sum + percent, 0),
    peakMiB: usages.reduce((sum, { peakMiB }) => sum + peakMiB, 0),
    ...(side && envoy && { sideCpuPercent: side.percent, sideMiB: side.peakMiB }),
  };
}

async function countSeries({ side, envoy }: Session): Promise<number> {
  const { metricsUrl } = side;
  const text = await (metricsUrl === undefined ? envoy().admin("/stats/prometheus") : (await fetch(metricsUrl)).text());
  return text.match(/^[^#\n]/gm)?.length ?? 0;
}

export async function measureRouteScale(turn: Turn, routes: number): Promise<void> {
  const { session, lengthMs, record } = turn;
  const apps = Array.from({ length: routes }, (_, app) => app);
  record("scale load", { ms: await createApps(session, apps) });
  // The statuses of the load are no part of the steady state.
  await untilStatuses(session, routes);
  record("scale churn", await duringChurn(session, routes, () => usageDuring(session, lengthMs)));
  record("scale probe", await duringChurn(session, routes, () => probeRoutes(turn, "busy")));
  const idle = await countSeries(session);
  let wrong = 0;
  await duringChurn(session, routes, () =>
    inParallel(apps, 4, async (app) => {
      if (!(await ask(appName(app)).then(isOk, () => false))) wrong++;
    }),
  );
  record("scale series", { idle, used: await countSeries(session), wrong });
}

/** Waits until the API server has taken no status of a route for three seconds, but no longer than a slow peer needs for all. */
async function untilStatuses({ bed }: Session, routes: number): Promise<void> {
  const written = async () =>
    [...(await bed.requests())].reduce(
      (sum, [key, count]) => (key.endsWith("httproutes/status") ? sum + count : sum),
      0,
    );
  const endMs = performance.now() + 3_000 + 50 * routes;
  for (let before = -1, now = await written(); now > before && performance.now() < endMs; now = await written()) {
    before = now;
    await pause(3_000);
  }
}
