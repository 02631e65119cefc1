import { createReportExchange } from "../../cluster/lease/index.ts";
import { gatewayOf, nodesConfiguration } from "../../core/ir/index.ts";
import { systemClock } from "../../core/lib/index.ts";
import { envoyFaultsIn } from "../../gatewayapi/index.ts";
import { replicaNameOf } from "../election.ts";
import { createEnvoyHealth, type EnvoyHealth } from "../envoy-health/envoy-health.ts";
import { followServingReplicas } from "../envoy-health/serving-replicas.ts";
import type { OperatorOptions } from "../options.ts";
import type { LateBoundParts } from "./pipeline.ts";
import type { Replica } from "./replica.ts";

/** Wires up the monitor that finds outdated Envoys and stuck rollouts, across all replicas of the operator. */
export function createHealthPart(options: OperatorOptions, replica: Replica, lateBound: LateBoundParts): EnvoyHealth {
  const { api, namespace, ads, reconciler } = replica;
  const { controllerName, env, logger, leaderElection } = options;
  const { Gateway, XMesh } = reconciler.store.objects;
  const name = replicaNameOf(options);
  const meshConditions = () =>
    [...XMesh.keys()].flatMap((key) => {
      const mesh = XMesh.get(key);
      return mesh?.spec.controllerName === controllerName ? (mesh.status?.conditions ?? []) : [];
    });
  const health = createEnvoyHealth({
    replica: name,
    // Without an election there is only one replica.
    exchange: leaderElection
      ? createReportExchange({ api, namespace, replica: name, podUid: env["POD_UID"], controllerName })
      : async () => new Map(),
    ...(leaderElection && { replicas: followServingReplicas(reconciler, namespace) }),
    attendees: ads.attendees,
    isViewCurrent: lateBound.isViewCurrent,
    nodes: lateBound.meshEnvoys,
    report: (proxy, state) => reconciler.report(gatewayOf(proxy), state),
    storedFaults: (proxy) =>
      envoyFaultsIn(proxy === nodesConfiguration ? meshConditions() : Gateway.get(proxy)?.status?.conditions),
    clock: systemClock,
    now: () => new Date(),
    logger,
  });
  if (options.meshNamespace !== undefined) health.setState(nodesConfiguration, { kind: "ready" });
  return health;
}
