// Enforces `hostAccess`, which lists the namespaces whose Gateways may customize privileged Envoy pods.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { ProxyDeployment } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { classFieldsOfProxy } from "../mesh-config.ts";
import { grantsPrivileges } from "../proxy-patches.ts";

/**
 * The fields of `spec.proxy` that a Gateway can override only with `hostAccess`, if its pods use the nodes' network or
 * get rights from the class, such as volumes. These fields decide which code gets that access, and on which nodes.
 */
const privilegedFields = ["network", "image", "env", "scheduling"] as const;

/** The fields in which a Gateway's settings differ from those of its class, although the class does not allow that. */
export function fieldsNeedingHostAccess(
  deployment: ProxyDeployment,
  namespace: string,
  classConfig: MeshConfig | undefined,
): readonly string[] {
  const { hostAccess, proxy = {} } = classConfig?.spec ?? {};
  const isOnNodes = (deployment.network ?? "Pod") !== "Pod";
  const hasRights = classFieldsOfProxy.some((field) =>
    field === "patches" ? proxy.patches?.some(grantsPrivileges) : proxy[field] !== undefined,
  );
  if (!(isOnNodes || hasRights) || hostAccess?.namespaces.includes(namespace) === true) return [];
  const fields = privilegedFields.filter(
    (field) => (isOnNodes || field !== "network") && !deepEqual(deployment[field], proxy[field]),
  );
  return (fields.includes("network") ? ["network"] : fields).map((field) => `spec.proxy.${field}`);
}

/**
 * Replaces the `fieldsNeedingHostAccess` by those of the class, so that a Gateway's last valid settings do not keep a
 * right that the class has withdrawn.
 */
export function withinGrant(
  stated: ProxyDeployment,
  namespace: string,
  classConfig: MeshConfig | undefined,
): ProxyDeployment {
  const deployment = withRightsOf(classConfig, stated);
  if (fieldsNeedingHostAccess(deployment, namespace, classConfig).length === 0) return deployment;
  const { network, image, env, scheduling } = classConfig?.spec?.proxy ?? {};
  const isOnNodes = (deployment.network ?? "Pod") !== "Pod";
  if (isOnNodes && (network ?? "Pod") === "Pod")
    return withinGrant({ ...deployment, network: "Pod" }, namespace, classConfig);
  const { image: _image, env: _env, scheduling: _scheduling, ...rest } = deployment;
  return {
    ...rest,
    ...(isOnNodes && network && { network }),
    ...(image !== undefined && { image }),
    ...(env && { env }),
    ...(scheduling && { scheduling }),
  };
}

function withRightsOf(classConfig: MeshConfig | undefined, deployment: ProxyDeployment): ProxyDeployment {
  const isRight = ([name]: readonly [string, unknown]) => classFieldsOfProxy.some((field) => field === name);
  return Object.fromEntries([
    ...Object.entries(deployment).filter((entry) => !isRight(entry)),
    ...Object.entries(classConfig?.spec?.proxy ?? {}).filter(isRight),
  ]);
}
