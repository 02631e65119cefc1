// All measurements of one implementation in one round.
import { inspect } from "node:util";
import type { CellOptions, Outcome } from "../cluster/cell.ts";
import { loadRoutes, seedRoutes } from "../cluster/load.ts";
import { endpointSlice, httpPort, httpsPort, route, secureHost, services } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { openSession, type Session } from "../cluster/session.ts";
import { measureBareEdits } from "./bare-edits.ts";
import { bareHosts, startBareEnvoy } from "./bare-envoy.ts";
import { measureChurn } from "./churn.ts";
import { cores, pinEnvoy, pinProcesses } from "./cores.ts";
import type { Dialect } from "./dialects/dialect.ts";
import { envoyGateway } from "./dialects/envoy-gateway.ts";
import { ours } from "./dialects/ours.ts";
import { measureFeatures, type Meter } from "./features.ts";
import { grpcObjects, hostsOf, podPort } from "./objects.ts";
import { protect } from "./protections.ts";
import { protectedName, type SteadyName, timedRows } from "./scenarios.ts";
import { serve } from "./serve.ts";
import { measureConnections, measureProtocols, measureSteady, type Rig } from "./steady.ts";

export async function measureTurn(
  load: Pick<Rig, "generator" | "lengthMs">,
  cell: CellOptions,
  outcomes: Outcome[],
): Promise<void> {
  await using started = new AsyncDisposableStack();
  const backend = await load.generator.serve(hostAddress, podPort, cores.others);
  started.defer(backend.stop);
  const reference = started.use(await startBareEnvoy(cell.workFolder, 11_000));
  const failures: string[] = [];
  const rigOf: RigOf = (isProtected) => {
    const nameOf = isProtected ? protectedName : String;
    return {
      ...load,
      reference,
      timed: isProtected ? [] : timedRows,
      record: (name, figures) => {
        outcomes.push({ workload: nameOf(name), figures });
        cell.report(`  ${nameOf(name)}`);
      },
      attempt: async (name, work) => {
        const before = outcomes.length;
        try {
          await work();
        } catch (error) {
          // A check after the measurement may have shown that the feature was not in effect.
          outcomes.length = before;
          failures.push(nameOf(name));
          cell.report(`  ${nameOf(name)} failed: ${inspect(error)}`);
        }
      },
    };
  };
  await (cell.side.name === "null" ? measureBare(rigOf(false), cell, backend.pid) : measureGateway(rigOf, cell));
  if (failures.length > 0) throw new Error(`no figures for ${failures.join(", ")}`);
}

type RigOf = (isProtected: boolean) => Omit<Rig, "proxy">;

/** One bare Envoy against another: their ratio shows the noise of the method. */
async function measureBare(
  rig: Omit<Rig, "proxy">,
  { workFolder, routes }: CellOptions,
  backendPid: number,
): Promise<void> {
  await using proxy = await startBareEnvoy(workFolder, 12_000);
  await measureSteady({ ...rig, proxy }, "http1");
  await measureSteady({ ...rig, proxy }, "tls", { protocol: "tls", hosts: [secureHost] });
  {
    const hosts = hostsOf(routes);
    await using large = await startBareEnvoy(workFolder, 14_000, { route_config: { virtual_hosts: bareHosts(hosts) } });
    await measureSteady({ ...rig, proxy: large }, "manyRoutes", { hosts });
  }
  // Where the pods of a Gateway are while things change.
  await pinProcesses([backendPid], cores.worker);
  await measureBareEdits(rig, workFolder, routes / 10);
}

async function measureGateway(rigOf: RigOf, { side, routes, workFolder, report }: CellOptions): Promise<void> {
  await using started = new AsyncDisposableStack();
  const dialect = side.name === "ours" ? ours : envoyGateway;
  let { settings } = dialect;
  const session = await openSession(
    { ...side, start: (bed) => side.start(bed, settings) },
    { folder: workFolder, report },
  );
  started.defer(session.close);
  await session.writer.merge(endpointSlice(services[0], podPort));
  await session.startSide();
  await session.startEnvoy(1);
  await loadRoutes(session, 1);
  const { pid } = session.envoy().program;
  await pinEnvoy(pid);
  const proxy = { pid, ports: { http1: httpPort, http2: httpPort, grpc: httpPort, tls: httpsPort } };
  const rig = { ...rigOf(false), proxy };
  const whileProtected = async (work: (protectedRig: Rig) => Promise<void>) => {
    if (dialect.protections === undefined) return;
    // Figures of the default configuration would be wrong after a failure to remove them, so that ends the turn.
    await using _ = await protect(session, dialect);
    await work({ ...rigOf(true), proxy });
  };

  await measureOneRoute(rig, session, dialect, false);
  await whileProtected((other) => measureOneRoute(other, session, dialect, true));
  // Adding routes restarts the implementation.
  settings = undefined;
  const some = routes / 10;
  await seedRoutes(session, 1, some);
  await measureRoutes(rig, session, "someRoutes", some);
  await rig.attempt("churn", () => measureChurn(rig, session, some));
  await whileProtected(async (other) => {
    await measureRoutes(other, session, "someRoutes", some);
    await seedRoutes(session, some, routes);
    await measureRoutes(other, session, "manyRoutes", routes);
  });
  if (dialect.protections === undefined) await seedRoutes(session, some, routes);
  await measureRoutes(rig, session, "manyRoutes", routes);
}

async function measureOneRoute(rig: Rig, session: Session, dialect: Dialect, isProtected: boolean): Promise<void> {
  await measureConnections(rig);
  await rig.attempt("protocols", async () => {
    await using _ = await serve(session, [...grpcObjects, route("secure", { host: secureHost }), route("last")]);
    await measureProtocols(rig);
  });
  await using pinned = new AsyncDisposableStack();
  // The servers that this process starts inherit its cores.
  await pinProcesses([process.pid], cores.others);
  pinned.defer(() => pinProcesses([process.pid], cores.all));
  const measure: Meter["measure"] = (name, host, headers) => measureSteady(rig, name, { hosts: [host], headers });
  await measureFeatures({ attempt: rig.attempt, measure }, { session, dialect, isProtected });
}

/** An API server that stores statuses would take the cores of the client and the worker. */
const measureRoutes = (rig: Rig, { watch }: Session, name: SteadyName, routes: number): Promise<void> =>
  rig.attempt(name, async () => {
    const before = watch.statusWrites();
    await measureSteady(rig, name, { hosts: hostsOf(routes) });
    const written = watch.statusWrites() - before;
    if (written > 0) throw new Error(`the implementation wrote ${written} statuses during the measurement`);
  });
