import type { Check } from "../cluster-facts.ts";
import { error, ok, warning } from "../result.ts";

export const checkOperator: Check = async ({ installation, namespace }) => {
  const { deployment } = (await installation()) ?? {};
  if (deployment === undefined)
    return [ok(`Gatewright is not installed in namespace ${namespace}; --namespace names another`)];
  const { readyReplicas: ready = 0, conditions = [] } = deployment.status ?? {};
  const wanted = deployment.spec?.replicas ?? 1;
  const count = `${ready} of ${wanted} replicas are ready`;
  // ReplicaFailure means that a pod cannot be created, for example because of Pod Security or a quota.
  const rejection = conditions.find(({ type, status }) => type === "ReplicaFailure" && status === "True")?.message;
  if (ready > 0 && ready >= wanted && rejection === undefined) return [ok(count)];
  const advice =
    wanted === 0
      ? `kubectl -n ${namespace} scale deployment gatewright --replicas=2`
      : `kubectl -n ${namespace} describe pods`;
  return [(ready === 0 ? error : warning)(rejection === undefined ? count : `${count}: ${rejection}`, advice)];
};
