// Checks of `doctor`: the operator's Deployment must have ready replicas, and one of them must hold the leader's Lease.
import { kinds } from "@gatewright/crd-types";
import type { Lease } from "@gatewright/crd-types/coordination/v1";
import { controllerAnnotation } from "../../../core/kubernetes-facts/index.ts";
import { counted } from "../../../core/lib/index.ts";
import { type ClusterFacts, type DoctorCheck, readServedGateways } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { type DoctorResult, error, ok, warning } from "../result.ts";

export const checkOperator: DoctorCheck = async (cluster) => {
  const { installation, namespace } = cluster;
  const { deployment } = (await installation()) ?? {};
  if (deployment === undefined) return [await diagnoseMissingOperator(cluster)];
  const { readyReplicas: ready = 0, conditions = [] } = deployment.status ?? {};
  const desiredReplicas = deployment.spec?.replicas ?? 1;
  const readinessText = `${ready} of ${desiredReplicas} replicas are ready`;
  // ReplicaFailure means that a pod cannot be created, for example because of Pod Security or a quota.
  const rejection = conditions.find(({ type, status }) => type === "ReplicaFailure" && status === "True")?.message;
  if (ready > 0 && ready >= desiredReplicas && rejection === undefined) return [ok(readinessText)];
  const advice =
    desiredReplicas === 0
      ? `kubectl -n ${namespace} scale deployment gatewright --replicas=2`
      : `kubectl -n ${namespace} describe pods`;
  return [
    (ready === 0 ? error : warning)(rejection === undefined ? readinessText : `${readinessText}: ${rejection}`, advice),
  ];
};

/** The age of a stale Lease. An operator renews it every few seconds; the rest allows for clock skew. */
const staleLeaseAgeMs = 60_000;

/** Only the leader writes statuses. Without a leader, as when etcd is full, statuses keep their last content. */
export const checkLeader: DoctorCheck = async ({ reader, installation, namespace, nowMs }) => {
  if (!(await installation())?.deployment.status?.readyReplicas) return [];
  const lease = await reader.get<Lease>(resourcePathOf(kinds.Lease, namespace, "gatewright"));
  const ageMs = nowMs - Date.parse(lease?.spec?.renewTime ?? "");
  if (Number.isNaN(ageMs)) return [];
  if (ageMs < staleLeaseAgeMs) return [ok("a replica has renewed the Lease within the last minute")];
  return [
    warning(
      `no replica has renewed the Lease ${namespace}/gatewright for ${Math.round(ageMs / 1000)} s, so statuses may be outdated`,
      "read the operator's log, which says why it cannot write",
    ),
  ];
};

/** A missing operator is normal before the installation, but not while Gateways depend on it. */
async function diagnoseMissingOperator({
  reader,
  namespace,
  controllerName,
  nowMs,
}: ClusterFacts): Promise<DoctorResult> {
  const notInstalledText = `Gatewright is not installed in namespace ${namespace}`;
  const { gateways } = await readServedGateways(reader, controllerName);
  if (gateways.length === 0) return ok(`${notInstalledText}; --operator-namespace names another`);
  const query = { labelSelector: "app.kubernetes.io/managed-by=gatewright" };
  const leaderNamespace = (await reader.list<Lease>(resourcePathOf(kinds.Lease), { query })).find(
    ({ metadata, spec }) =>
      (metadata.annotations?.[controllerAnnotation] ?? controllerName) === controllerName &&
      (spec?.holderIdentity ?? "") !== "" &&
      nowMs - Date.parse(spec?.renewTime ?? "") < staleLeaseAgeMs,
  )?.metadata.namespace;
  if (leaderNamespace === namespace)
    return ok(`an operator runs for namespace ${namespace} without the Deployment gatewright`);
  if (leaderNamespace !== undefined)
    return warning(
      `${notInstalledText}, but runs in ${leaderNamespace}`,
      `check it with: gatewright doctor --operator-namespace ${leaderNamespace}`,
    );
  return error(
    `${notInstalledText}, and no operator serves the ${counted(gateways.length, "Gateway")} of ${controllerName}: Envoys get no changes, new Envoys cannot start, and statuses are outdated`,
    "install Gatewright, or delete these Gateways",
  );
}
