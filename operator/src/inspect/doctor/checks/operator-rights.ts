// A check of `doctor`: the operator's ServiceAccount must have the RBAC permissions that the operator needs.
import { kinds } from "@gatewright/crd-types";
import type { Namespace } from "@gatewright/crd-types/core/v1";
import { storedKinds } from "../../../core/store/index.ts";
import { type ClusterFacts, crdKind, type DoctorCheck, type OperatorInstallation } from "../cluster-facts.ts";
import { resourcePathOf, type Right } from "../reader.ts";
import { error, ok } from "../result.ts";
import { describeRights, operatorAccountOf, operatorSubject, rightsTo } from "../rights.ts";

const {
  ConfigMap,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  PodDisruptionBudget,
  Secret,
  Service,
  ServiceAccount,
} = kinds;
const managedResources = [
  ConfigMap,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  PodDisruptionBudget,
  Secret,
  Service,
  ServiceAccount,
];
const storedKindInfos = Object.values(kinds).filter(({ id }) => Object.hasOwn(storedKinds, id));
const watchVerbs = ["list", "watch"];

/** The rights that the operator needs for the kinds that it translates. */
function rightsOfScope(scope: string, namespace?: string): readonly Right[] {
  const watchedKinds = storedKindInfos.filter((kind) => kind.scope === scope);
  const kindsWithStatus = watchedKinds.filter(({ hasStatus, source }) => hasStatus && source !== "kubernetes");
  const statuses = kindsWithStatus.map(({ group, plural }) => ({ group, plural, subresource: "status" }));
  return [...rightsTo(watchVerbs, watchedKinds, namespace), ...rightsTo(["patch"], statuses, namespace)];
}

const namespacedRights = (namespace?: string): readonly Right[] => [
  ...rightsOfScope("Namespaced", namespace),
  ...rightsTo(watchVerbs, [kinds.Pod], namespace),
  ...rightsTo([...watchVerbs, "create", "patch", "delete"], managedResources, namespace),
  ...rightsTo(["create"], [{ group: "events.k8s.io", plural: "events" }], namespace),
];

export const checkOperatorRights: DoctorCheck = async (cluster) => {
  const { reader, namespace } = cluster;
  const installation = await cluster.installation();
  if (installation === undefined) return [];
  const account = operatorAccountOf(installation);
  const watched = await watchedNamespaces(cluster, installation);
  const rights = [
    ...rightsOfScope("Cluster"),
    ...rightsTo(watchVerbs, [crdKind, kinds.Node]),
    ...rightsTo(["create", "get", "update"], [kinds.Lease], namespace),
    ...rightsTo(["update"], [Secret], namespace),
    ...namespacedRights(watched && namespace),
    // One binding grants all rights in a watched namespace, so testing one right there is enough.
    ...(watched ?? []).flatMap((each) => rightsTo(["list"], [Secret], each)),
  ];
  const missingRights = await reader.lacking(rights, operatorSubject(namespace, installation));
  if (missingRights.length === 0)
    return [ok(`ServiceAccount ${namespace}/${account} has the rights that the operator needs`)];
  const bindAdvice = `, and bind the ClusterRole gatewright-operator-${namespace}-namespaced in each watched namespace`;
  return [
    error(
      `the operator may not ${describeRights(missingRights)}`,
      `apply install.yaml or upgrade the Helm release again${watched ? bindAdvice : ""}`,
    ),
  ];
};

/** The namespaces that the operator watches besides its own. Undefined: it watches all. */
async function watchedNamespaces(
  { reader }: ClusterFacts,
  { flag }: OperatorInstallation,
): Promise<readonly string[] | undefined> {
  const named = flag("--watch-namespaces").flatMap((each) => each.split(","));
  const [labelSelector] = flag("--watch-namespace-label");
  if (named.length === 0 && labelSelector === undefined) return undefined;
  const labelled = labelSelector
    ? await reader.list<Namespace>(resourcePathOf(kinds.Namespace), { query: { labelSelector } })
    : [];
  return [
    ...new Set([...named, ...flag("--mesh-namespace"), ...labelled.flatMap(({ metadata }) => metadata?.name ?? [])]),
  ];
}
