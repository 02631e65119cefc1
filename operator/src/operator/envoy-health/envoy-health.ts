// Reports two faults of a Gateway's or the mesh's Envoys, for statuses and metrics: Envoys that lack the current xDS
// configuration (`behind`), and rollouts whose new pods do not start (`stuck`).
import type { ObservedEnvoys } from "../../cluster/writer/kubernetes/index.ts";
import { nodesConfiguration } from "../../core/ir/index.ts";
import { deepEqual, more } from "../../core/lib/index.ts";
import type { MetricDefinition } from "../../core/telemetry/index.ts";
import type { EnvoyFault, EnvoyFaults, ProxyState } from "../../gatewayapi/index.ts";
import {
  createLagMonitor,
  type ExpectedEnvoy,
  type LaggingEnvoy,
  type LagMonitor,
  type LagMonitorOptions,
} from "./lag-monitor.ts";
import { createRolloutWatch } from "./stuck-rollouts.ts";

export type EnvoyHealthOptions = Omit<LagMonitorOptions, "envoys" | "storedSince" | "onRound"> & {
  /** The Envoys of the mesh, each with the name of its node. */
  readonly nodes: () => readonly Omit<ExpectedEnvoy, "proxy">[];
  /** Gets the state of a configuration's Envoys with their faults, whenever either changes. */
  readonly report: (proxy: string, state: ProxyState | undefined) => void;
  /** The faults in the stored status of a configuration's owner. */
  readonly storedFaults: (proxy: string) => EnvoyFaults;
};

export type EnvoyHealth = Pick<LagMonitor, "start" | "behind" | "close"> & {
  /** Sets whether a configuration's Envoys serve. Undefined removes the configuration. */
  readonly setState: (proxy: string, state: ProxyState | undefined) => void;
  /** Sets the pods of a configuration that has a state. */
  readonly setEnvoys: (proxy: string, envoys: ObservedEnvoys) => void;
  readonly metrics: readonly MetricDefinition[];
};

type ConfigurationHealth = {
  state: ProxyState;
  envoys: ObservedEnvoys;
  lastReported?: ProxyState;
  readonly watchRollout: ReturnType<typeof createRolloutWatch>;
};

/** How many Envoys a status names. */
const maxEnvoysInStatus = 5;

export function createEnvoyHealth(options: EnvoyHealthOptions): EnvoyHealth {
  const { report, storedFaults, now } = options;
  const entries = new Map<string, ConfigurationHealth>();
  let rounds = 0;
  const lagMonitor = createLagMonitor({
    ...options,
    *envoys() {
      for (const [proxy, { envoys }] of entries)
        for (const { key, obstacle } of envoys.pods) yield { proxy, nodeId: key, isReady: obstacle === undefined };
      for (const node of options.nodes()) yield { ...node, proxy: nodesConfiguration };
    },
    storedSince: ({ proxy, nodeId }) => parseBehindSince(storedFaults(proxy).behind, nodeId),
    onRound: () => {
      rounds++;
      for (const [proxy, entry] of entries) publish(proxy, entry);
    },
  });

  /** A fault that this replica cannot verify yet keeps its stored value, so that a restart changes nothing. */
  function faultsOf(proxy: string, { envoys, watchRollout }: ConfigurationHealth): EnvoyFaults {
    const obstacles = [...envoys.obstacles, ...envoys.pods.flatMap(({ obstacle }) => obstacle ?? [])];
    const rollout = watchRollout(obstacles, now().getTime());
    const behind = lagMonitor.isUndecided(proxy)
      ? storedFaults(proxy).behind
      : lagFaultOf(lagMonitor.behind().get(proxy));
    // The pods may not have been listed before the second round.
    const isKnownHealthy = rollout.kind === "well" && rounds > 1;
    const stuck = rollout.kind === "stuck" ? rollout.fault : isKnownHealthy ? undefined : storedFaults(proxy).stuck;
    return { ...(behind && { behind }), ...(stuck && { stuck }) };
  }

  function publish(proxy: string, entry: ConfigurationHealth): void {
    const state = { ...entry.state, ...faultsOf(proxy, entry) };
    if (!deepEqual(entry.lastReported, state)) report(proxy, (entry.lastReported = state));
  }

  return {
    start: lagMonitor.start,
    behind: lagMonitor.behind,
    close: lagMonitor.close,
    setState: (proxy, state) => {
      if (state === undefined) {
        entries.delete(proxy);
        return report(proxy, undefined);
      }
      const entry = entries.get(proxy) ?? {
        state,
        envoys: { pods: [], obstacles: [] },
        watchRollout: createRolloutWatch(),
      };
      entries.set(proxy, Object.assign(entry, { state }));
      publish(proxy, entry);
    },
    setEnvoys: (proxy, envoys) => {
      const entry = entries.get(proxy);
      if (entry !== undefined) entry.envoys = envoys;
    },
    metrics: [
      {
        name: "gatewright_envoy_behind_seconds",
        help: "For how long an Envoy has lacked the current configuration, with the reason.",
        kind: "gauge",
        labels: ["gateway", "envoy", "reason"],
        read: () =>
          [...lagMonitor.behind()].flatMap(([gateway, envoys]) =>
            envoys.map(({ nodeId: envoy, reason, since }) => ({
              labels: { gateway, envoy, reason },
              value: Math.round((now().getTime() - since.getTime()) / 1000),
            })),
          ),
      },
      {
        name: "gatewright_rollout_stuck",
        help: "A Gateway whose new Envoys do not start, with the reason.",
        kind: "gauge",
        labels: ["gateway", "reason"],
        read: () =>
          [...entries].flatMap(([gateway, { lastReported }]) =>
            lastReported?.stuck === undefined
              ? []
              : [{ labels: { gateway, reason: lastReported.stuck.reason }, value: 1 }],
          ),
      },
    ],
  };
}

function lagFaultOf(envoys: readonly LaggingEnvoy[] = []): EnvoyFault | undefined {
  const [first] = envoys;
  if (first === undefined) return undefined;
  const named = envoys.slice(0, maxEnvoysInStatus).map((each) => `Envoy ${each.nodeId} ${describeLag(each)}`);
  const rest = envoys.length > maxEnvoysInStatus ? [`and ${more(envoys.length - maxEnvoysInStatus, "Envoy")}`] : [];
  return { reason: first.reason, message: [...named, ...rest].join("; ") };
}

/** Reads the time that `lagFaultOf` has written for an Envoy, in seconds. */
function parseBehindSince(fault: EnvoyFault | undefined, nodeId: string): number | undefined {
  const [, rest = ""] = fault?.message.split(`Envoy ${nodeId} has been behind since `) ?? [];
  const sinceMs = Date.parse(rest.slice(0, rest.indexOf(",")));
  return Number.isNaN(sinceMs) ? undefined : sinceMs / 1000;
}

/** The words that follow the name of an Envoy that is behind. */
export const describeLag = ({ since, detail }: LaggingEnvoy): string =>
  `has been behind since ${since.toISOString().replace(/\.\d+/, "")}, because it ${detail}`;
