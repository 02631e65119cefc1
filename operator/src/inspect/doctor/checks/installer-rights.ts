import { kinds } from "@gatewright/crd-types";
import { crdKind, type DoctorCheck } from "../cluster-facts.ts";
import { UnreadableError } from "../reader.ts";
import { error, ok, warning } from "../result.ts";
import { describeRights, rightsTo } from "../rights.ts";

const resourcesOf = (group: string, ...plurals: readonly string[]) => plurals.map((plural) => ({ group, plural }));
const rbac = "rbac.authorization.k8s.io";
const admission = [
  "validatingwebhookconfigurations",
  "validatingadmissionpolicies",
  "validatingadmissionpolicybindings",
];
const writeVerbs = ["create", "patch"];

/** Checks that the user may create the objects of a default installation. */
export const checkInstallerRights: DoctorCheck = async ({ reader, namespace, mesh, installation }) => {
  const { Namespace, GatewayClass, ServiceAccount, Service, Deployment, PodDisruptionBudget, DaemonSet } = kinds;
  // If the user may not read the operator's Deployment, go on as if it were not installed.
  const installed = await installation().catch((cause: unknown) => {
    if (!(cause instanceof UnreadableError)) throw cause;
    return undefined;
  });
  const hasMesh = mesh || (installed?.flag("--mesh-namespace") ?? []).length > 0;
  const lacking = await reader.lacking([
    ...rightsTo(writeVerbs, [
      crdKind,
      Namespace,
      GatewayClass,
      ...resourcesOf(rbac, "clusterroles", "clusterrolebindings"),
    ]),
    ...rightsTo(writeVerbs, resourcesOf("admissionregistration.k8s.io", ...admission)),
    ...rightsTo(
      writeVerbs,
      [ServiceAccount, Service, Deployment, PodDisruptionBudget, ...resourcesOf(rbac, "roles", "rolebindings")],
      namespace,
    ),
    ...rightsTo(writeVerbs, hasMesh ? [DaemonSet, Service] : [], `${namespace}-mesh`),
  ]);
  const isInstalled = installed !== undefined;
  const task = isInstalled ? "upgrade" : "install";
  const advice = `ask an administrator of the cluster to ${task} it`;
  if (lacking.length > 0)
    return [
      (isInstalled ? warning : error)(`you cannot ${task} Gatewright: you may not ${describeRights(lacking)}`, advice),
    ];
  // https://kubernetes.io/docs/reference/access-authn-authz/rbac/#privilege-escalation-prevention-and-bootstrapping
  return (await reader.lacking(rightsTo(["escalate", "bind"], resourcesOf(rbac, "clusterroles")))).length > 0
    ? [
        warning(
          "you may not escalate and bind clusterroles, so you need every permission that the operator gets",
          `if you lack one, ${advice}`,
        ),
      ]
    : [ok(`you may ${task} Gatewright`)];
};
