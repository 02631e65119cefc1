// Requests while nothing changes: throughput and CPU in turns with the bare Envoy, then latency at a fixed rate.
import { hostOf, secureHost } from "../cluster/objects.ts";
import type { Figures } from "../cluster/workload.ts";
import type { Proxy } from "./bare-envoy.ts";
import { cores } from "./cores.ts";
import { type Job, type LoadGenerator, requireSuccess, sendTypical } from "./generator.ts";
import { hostsOf } from "./objects.ts";
import { type ChurnName, fixedRate, type SteadyName } from "./scenarios.ts";

export type Rig = {
  readonly generator: LoadGenerator;
  readonly proxy: Proxy;
  readonly reference: Proxy;
  /** Of one measurement while things change. Otherwise, the fixed rate lasts three quarters of it, and full load a quarter. */
  readonly lengthMs: number;
  readonly record: (name: SteadyName | ChurnName | "stall", figures: Figures) => void;
  /** If the work fails, the turn goes on, and fails at its end. */
  readonly attempt: (name: string, work: () => Promise<unknown>) => Promise<void>;
  /** The rows whose latency is measured too. */
  readonly timed: readonly SteadyName[];
};

/** They have a target, so they get twice the turns. */
const precise: ReadonlySet<SteadyName> = new Set(["http1", "guard", "oidc", "oidcUsers", "manyRoutes"]);

/** Returns the number of requests to the proxy under full load. */
export async function measureSteady(rig: Rig, name: SteadyName, options: Partial<Job> = {}): Promise<number> {
  const { generator, proxy, reference, lengthMs } = rig;
  const job = {
    protocol: "http1",
    hosts: hostsOf(1),
    connections: fixedRate.connections,
    cores: cores.others,
    ...options,
  } as const;
  const target = ({ pid, ports }: Proxy) => ({ pid, port: ports[job.protocol] });
  // A turn is long enough for several requests on each connection.
  const turnMs = Math.max(25, job.connections / 2);
  const turns = Math.ceil(lengthMs / turnMs / 4) * (precise.has(name) ? 2 : 1);
  const [bare, own] = await generator.send([target(reference), target(proxy)], { ...job, turns, turnMs });
  requireSuccess(name, [bare, own]);
  const paced = rig.timed.includes(name)
    ? await sendTypical(generator, target(proxy), { ...job, ...fixedRate, turnMs: 0.75 * lengthMs })
    : [];
  requireSuccess(name, paced);
  const [latency] = paced.map(({ p50Us, p99Us, p999Us }) => ({ p50Us, p99Us, p999Us }));
  rig.record(name, { perSecond: own.perSecond, cpuUs: own.cpuUs, cpuRatio: own.cpuRatio, ...latency });
  return own.requests;
}

async function measureEach(rig: Rig, rows: readonly (readonly [SteadyName, Partial<Job>])[]): Promise<void> {
  for (const [name, job] of rows) await rig.attempt(name, () => measureSteady(rig, name, job));
}

export const measureConnections = (rig: Rig): Promise<void> =>
  measureEach(rig, [
    ["oneConnection", { connections: 1 }],
    ["http1", {}],
    ["manyConnections", { connections: 256 }],
  ]);

export const measureProtocols = (rig: Rig): Promise<void> =>
  measureEach(rig, [
    ["http2", { protocol: "http2" }],
    ["tls", { protocol: "tls", hosts: [secureHost] }],
    ["grpc", { protocol: "grpc", hosts: [hostOf("grpc")] }],
  ]);
