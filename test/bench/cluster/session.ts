// One implementation in a cluster of its own, with its Envoy and two backends, and what is measured of them.
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { manifest } from "../../support/manifest.ts";
import { cpuMs, memory, type Memory, readBytes } from "../process-usage.ts";
import { type ApiBed, readsIn, startApiBed, writesBetween } from "./api-bed.ts";
import { type ClusterWriter, createWriter } from "./cluster-writer.ts";
import { type Envoy, type EnvoyOptions, startEnvoy } from "./envoy.ts";
import {
  backendPorts,
  endpointSlice,
  gateway,
  gatewayClass,
  namespace,
  secret,
  secureHost,
  service,
  services,
} from "./objects.ts";
import { hostAddress } from "./own-network.ts";
import { pause, type Program } from "./program.ts";
import { createRouteWatch, type RouteWatch } from "./route-watch.ts";
import { definitions } from "./sides/ours.ts";
import type { OwnCounters, Side } from "./sides/side.ts";

/** Counters at one moment. */
type Counters = {
  readonly atMs: number;
  readonly sideCpuMs: number;
  readonly envoyCpuMs: number;
  readonly apiServerCpuMs: number;
  readonly etcdCpuMs: number;
  readonly bytes: number;
  readonly sideReadBytes: number;
  readonly requests: ReadonlyMap<string, number>;
  readonly statusWrites: number;
  readonly own: OwnCounters | undefined;
};

/** The difference between two readings of the counters. */
export type Cost = {
  readonly wallMs: number;
  readonly sideCpuMs: number;
  readonly envoyCpuMs: number;
  readonly apiServerCpuMs: number;
  readonly etcdCpuMs: number;
  /** Bytes that Envoy received from the control plane. */
  readonly bytes: number;
  /** All that the control plane has read, which is an upper bound of its bytes from the API server. */
  readonly sideReadBytes: number;
  /** Lists and gets of routes, Gateways and their policies. */
  readonly reads: number;
  /** Writes that the API server took, by verb and resource; the benchmark's own are among them. */
  readonly writes: Readonly<Record<string, number>>;
  /** Writes of routes that left the spec unchanged. */
  readonly routeStatusWrites: number;
  readonly computations?: number;
  readonly resources?: number;
};

export type Session = {
  readonly side: Side;
  readonly bed: ApiBed;
  readonly writer: ClusterWriter;
  readonly watch: RouteWatch;
  readonly backends: readonly [EchoBackend, EchoBackend];
  readonly envoy: () => Envoy;
  readonly memory: () => Promise<{ readonly side: Memory; readonly envoy: Memory }>;
  /** Runs the work, stops background activity, waits until everything is idle, and returns the cost. */
  readonly measure: <T>(
    work: () => Promise<T>,
    endOthers?: () => Promise<unknown>,
  ) => Promise<{ readonly result: T; readonly cost: Cost }>;
  readonly sidePid: () => number;
  /** CPU that the implementation has used since its start. */
  readonly sideCpuMs: () => Promise<number>;
  /** Waits until the implementation and Envoy have been idle for `calmMs`. */
  readonly quiet: (calmMs?: number) => Promise<void>;
  readonly startSide: () => Promise<void>;
  readonly stopSide: () => Promise<void>;
  readonly startEnvoy: (workers?: number, adjust?: (options: EnvoyOptions) => EnvoyOptions) => Promise<void>;
  readonly stopEnvoy: () => Promise<void>;
  /** Live heap of the implementation after a collection, if it is available. */
  readonly heapMiB: () => Promise<number | undefined>;
  readonly close: () => Promise<void>;
};

const quietPatienceMs = 15_000;

export type SessionOptions = {
  readonly folder: string;
  /** The snapshot of an earlier session. Default: a new cluster without routes. */
  readonly snapshot?: string;
  readonly report: (line: string) => void;
};

export async function openSession(side: Side, { folder, snapshot, report }: SessionOptions): Promise<Session> {
  const opened = new AsyncDisposableStack();
  try {
    return await openInto(opened, side, { folder, report, ...(snapshot !== undefined && { snapshot }) });
  } catch (error) {
    await opened.disposeAsync();
    throw error;
  }
}

async function openInto(
  opened: AsyncDisposableStack,
  side: Side,
  { folder, snapshot, report }: SessionOptions,
): Promise<Session> {
  const bed = await startApiBed(folder, report, snapshot);
  opened.defer(bed.stop);
  const writer = createWriter(bed.api);
  const [one, two] = backendPorts;
  const backends = [
    await startEchoBackend("one", one, hostAddress),
    await startEchoBackend("two", two, hostAddress),
  ] as const;
  for (const backend of backends) opened.defer(backend.close);
  if (snapshot === undefined) await furnish(side, bed, writer);
  await side.equip?.(bed);
  const watch = createRouteWatch(bed.api, side.controllerName);
  opened.defer(watch.close);
  await watch.listed;
  let program: Program | undefined;
  let envoy: Envoy | undefined;
  const theSide = (): Program => program ?? notRunning(side.name);
  const theEnvoy = (): Envoy => envoy ?? notRunning("Envoy");

  const usage = async () => ({
    atMs: performance.now(),
    sideCpuMs: program === undefined ? 0 : await cpuMs(program.pid),
    sideReadBytes: program === undefined ? 0 : await readBytes(program.pid),
    envoyCpuMs: envoy === undefined ? 0 : await cpuMs(envoy.program.pid),
    apiServerCpuMs: await cpuMs(bed.apiServer.pid),
    etcdCpuMs: await cpuMs(bed.etcd.pid),
  });
  const counts = async () => ({
    bytes: envoy === undefined ? 0 : await envoy.receivedBytes(),
    requests: await bed.requests(),
    statusWrites: watch.statusWrites(),
    own: program === undefined ? undefined : await side.ownCounters?.(),
  });

  const quiet = async (calmMs = 800) => {
    const busy = async () =>
      (program === undefined ? 0 : await cpuMs(program.pid)) +
      (envoy === undefined ? 0 : await cpuMs(envoy.program.pid));
    // A process under a profiler is never idle.
    const endMs = performance.now() + quietPatienceMs + calmMs;
    for (let last = await busy(), calm = 0; calm * 400 < calmMs;) {
      if (performance.now() > endMs) return report("still busy: the next figures include other work");
      await pause(400);
      await program?.mustRun();
      const now = await busy();
      calm = now - last < 6 ? calm + 1 : 0;
      last = now;
    }
  };

  return {
    side,
    bed,
    writer,
    watch,
    backends,
    envoy: theEnvoy,
    memory: async () => ({ side: await memory(theSide().pid), envoy: await memory(theEnvoy().program.pid) }),
    measure: async (work, endOthers) => {
      // Reading counters costs the programs CPU, which must not be measured.
      const before: Counters = { ...(await counts()), ...(await usage()) };
      const result = await work();
      const doneMs = performance.now();
      await endOthers?.();
      await quiet();
      const after: Counters = { ...(await usage()), ...(await counts()) };
      return { result, cost: costBetween(before, after, doneMs) };
    },
    quiet,
    sidePid: () => theSide().pid,
    sideCpuMs: () => cpuMs(theSide().pid),
    heapMiB: async () => await side.heapMiB?.(theSide()),
    startSide: async () => {
      program = await side.start(bed);
    },
    stopSide: async () => {
      await program?.stop();
      program = undefined;
    },
    startEnvoy: async (workers, adjust = (options) => options) => {
      if (side.envoyOptions !== undefined) envoy = await startEnvoy(adjust(await side.envoyOptions(bed)), workers);
    },
    stopEnvoy: async () => {
      await envoy?.stop();
      envoy = undefined;
    },
    close: async () => {
      await envoy?.stop();
      await program?.stop();
      await opened.disposeAsync();
    },
  };
}

/** Creates the objects that routes depend on. */
async function furnish(side: Side, bed: ApiBed, writer: ClusterWriter): Promise<void> {
  await bed.kubectl(["apply", "--server-side", "--filename=-"], await definitions());
  await bed.kubectl(["wait", "--for=condition=Established", "--timeout=60s", "--all", "crds"]);
  await side.prepare(bed);
  const { certificate, privateKey } = makeCertificate({ dnsNames: [secureHost] });
  const parameters = side.parameters?.();
  if (parameters !== undefined) await writer.create(parameters);
  for (const object of [
    manifest("Namespace", { name: namespace }),
    gatewayClass(side.className, side.controllerName, parameters),
    secret(certificate, privateKey),
    ...services.map(service),
    ...services.map((name) => endpointSlice(name, backendPorts[0])),
    gateway(side.className),
  ])
    await writer.create(object);
}

function costBetween(before: Counters, after: Counters, doneMs: number): Cost {
  return {
    wallMs: doneMs - before.atMs,
    sideCpuMs: after.sideCpuMs - before.sideCpuMs,
    envoyCpuMs: after.envoyCpuMs - before.envoyCpuMs,
    apiServerCpuMs: after.apiServerCpuMs - before.apiServerCpuMs,
    etcdCpuMs: after.etcdCpuMs - before.etcdCpuMs,
    bytes: after.bytes - before.bytes,
    sideReadBytes: after.sideReadBytes - before.sideReadBytes,
    reads: readsIn(after.requests) - readsIn(before.requests),
    writes: Object.fromEntries(writesBetween(before.requests, after.requests)),
    routeStatusWrites: after.statusWrites - before.statusWrites,
    ...(after.own !== undefined &&
      before.own !== undefined && {
        computations: after.own.computations - before.own.computations,
        resources: after.own.resources - before.own.resources,
      }),
  };
}

const notRunning = (name: string): never => {
  throw new Error(`${name} does not run`);
};
