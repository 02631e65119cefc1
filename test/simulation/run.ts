// Runs one plan, and checks what the control plane promises.
import { toBinary } from "@bufbuild/protobuf";
import {
  type VirtualHost,
  VirtualHostSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { Cluster } from "./cluster.ts";
import type { SimulatedEnvoy } from "./envoy.ts";
import { extras, gatewayKey, guardMark, hostOf } from "./objects.ts";
import { type Edit, type Fault, isFault, type Plan } from "./plan.ts";
import { edit, inject, openApp } from "./steps.ts";
import { after, type Host, now, pass, restartTime } from "./time.ts";

export type Failure = {
  readonly kind: "open" | "stale" | "unreported" | "misreported" | "forgotten" | "fussy" | "expired" | "bug";
  readonly message: string;
};

export type Outcome = {
  readonly failure: Failure | undefined;
  readonly history: readonly string[];
  /** Whether an Envoy was behind for so long that the status had to name it. */
  readonly hadToReport: boolean;
};

const minuteMs = 60_000;

export async function runPlan({ seed, setting, steps }: Plan, showsLogs = false): Promise<Outcome> {
  restartTime();
  Math.random = randomFrom(seed);
  const history: string[] = [];
  let failure: Failure | undefined;
  let hadToReport = false;
  function note(line: string): void {
    if (failure === undefined) history.push(`${(now() / 1_000).toFixed(3).padStart(8)} s  ${line}`);
  }
  function fail(kind: Failure["kind"], message: string): void {
    note(message);
    failure ??= { kind, message };
  }
  const cluster = new Cluster({
    note,
    showsLogs,
    onBug: (message) => fail("bug", message),
    onLog: (replica, message) => {
      if (/gone back to an earlier state|may miss changes/.test(message)) fuss(replica, `logs "${message}"`);
    },
    onHosts: (envoy, hosts) => {
      const open = hosts.find(isOpen);
      if (open !== undefined) fail("open", `${envoy.name} serves ${open.domains.join()} without its guard`);
    },
  });
  const { api, storage, replicas, envoys } = cluster;
  const troubledUntilMs = new Map<Host, number>();
  const isCalm = (host: Host) => now() - (troubledUntilMs.get(host) ?? host.startedMs ?? 0) > minuteMs && !host.isDead;
  const statusNames = ({ host }: SimulatedEnvoy) =>
    new RegExp(`${host.name}\\b`).test(JSON.stringify(storage.all("gateways").get(gatewayKey)?.["status"]));

  /** A weak API server is no fault, so a replica that has met nothing else must take it calmly. */
  function fuss(replica: Host, what: string): void {
    if (!troubledUntilMs.has(replica) && !troubledUntilMs.has(api.host))
      fail("fussy", `without a fault, ${replica.name} ${what}`);
  }
  const cutBefore = new Set<Host>();
  api.manner = setting;
  api.onIdleCut = (replica, plural) => {
    // A replica has only one watch of this kind.
    if (plural !== "namespaces") return;
    if (cutBefore.has(replica)) fuss(replica, "lets the proxy cut its watches again");
    cutBefore.add(replica);
  };

  /** For each Envoy, since when it has lacked the hosts of stored routes. */
  const lacking = new Map<SimulatedEnvoy, ReadonlyMap<string, number>>();
  function checkReports(): void {
    after(2_000, checkReports);
    const hosts = [...storage.all("httproutes").values()].map(({ metadata }) => hostOf(metadata.name));
    for (const envoy of envoys.filter((each) => each.isReady())) {
      const has = envoy.domains();
      const lacked = hosts.filter((host) => !has.has(host));
      const since = new Map(lacked.map((host) => [host, lacking.get(envoy)?.get(host) ?? now()]));
      lacking.set(envoy, since);
      const [host] = [...since].find(([, sinceMs]) => now() - sinceMs > minuteMs) ?? [];
      // Nobody can serve or report without a sound replica.
      if (host === undefined || !isCalm(api.host) || !replicas.some(isCalm)) continue;
      const what = `${envoy.host.name} has lacked ${host} for a minute`;
      hadToReport = true;
      // The Service chooses at random, and a replica that is cut off from everything stays ready. A miss takes 5 s.
      const isUnlucky = envoy.misses > 2 && replicas.some((each) => isCalm(each) && cluster.isReady(each));
      if (isCalm(envoy.host) && !isUnlucky) fail("stale", `${what}, although it can reach a sound replica`);
      if (!statusNames(envoy)) fail("unreported", `${what}, and the Gateway's status does not name it`);
    }
  }

  function take(step: Edit | Fault, firstRevision: number): void {
    const { kind, ...details } = step;
    if (!isFault(step)) {
      if (!api.isUp) return;
      edit(storage, step);
      return note(`${kind} ${JSON.stringify(details)}`);
    }
    const { hosts, seconds } = inject(cluster, step, firstRevision);
    note(
      `${kind} ${JSON.stringify({ ...details, isFault: undefined, replica: undefined, envoy: undefined })} ${hosts.map(({ name }) => name).join()}`,
    );
    for (const host of hosts)
      troubledUntilMs.set(host, Math.max(troubledUntilMs.get(host) ?? 0, now() + 1_000 * seconds));
  }

  note(JSON.stringify(setting));
  await cluster.start(extras[setting.extra]());
  checkReports();
  const firstRevision = storage.revision;
  for (const { afterMs, step } of steps) {
    await pass(afterMs);
    if (failure === undefined) take(step, firstRevision);
  }
  if (failure === undefined) await pass(Math.max(now(), ...troubledUntilMs.values()) + minuteMs - now());
  if (failure !== undefined) return { failure, history, hadToReport };

  const [had, named] = [envoys.map((envoy) => new Set(envoy.resources())), envoys.filter(statusNames)];
  const fresh = cluster.startReplica();
  await pass(1_000 + 4 * setting.listsAreLateMs);
  const model = cluster.startEnvoy(() => fresh);
  await pass(1_000);
  if (!model.isReady()) fail("forgotten", "a new operator serves nothing");
  for (const [at, resources] of had.entries()) {
    const others = [...resources.symmetricDifference(new Set(model.resources()))];
    if (others.length > 0)
      fail(
        "stale",
        `a minute after the last fault, ${envoys[at]?.host.name} differs from a new Envoy in ${others.join(", ")}`,
      );
  }
  for (const { host } of named) fail("misreported", `the Gateway's status still names ${host.name}, which is current`);
  return { failure, history, hadToReport };
}

/** Whether a host of a guarded app forwards requests, and has no guard. */
function isOpen(host: VirtualHost): boolean {
  if (host.domains.some((domain) => domain === hostOf(openApp) || domain === hostOf("secure"))) return false;
  const forwards = host.routes.some(({ action }) => action.case === "route");
  return forwards && !Buffer.from(toBinary(VirtualHostSchema, host)).includes(guardMark);
}

/** A linear congruential generator, with the constants of Numerical Recipes. */
export function randomFrom(seed: number): () => number {
  let state = Math.imul(seed, 2_654_435_761);
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}
