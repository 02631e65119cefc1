// Enforces `hostAccess`, which lists the namespaces whose Gateways may customize privileged Envoy pods.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { ProxyDeployment } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { classOnlyProxyFields } from "../mesh-config.ts";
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
  const usesNodeNetwork = (deployment.network ?? "Pod") !== "Pod";
  const hasPrivileges = classOnlyProxyFields.some((field) =>
    field === "patches" ? proxy.patches?.some(grantsPrivileges) : proxy[field] !== undefined,
  );
  if (!(usesNodeNetwork || hasPrivileges) || hostAccess?.namespaces.includes(namespace) === true) return [];
  const fields = privilegedFields.filter(
    (field) => (usesNodeNetwork || field !== "network") && !deepEqual(deployment[field], proxy[field]),
  );
  return (fields.includes("network") ? ["network"] : fields).map((field) => `spec.proxy.${field}`);
}

/**
 * Replaces the `fieldsNeedingHostAccess` by those of the class, so that a Gateway's last valid settings do not keep a
 * right that the class has withdrawn.
 */
export function restrictToHostAccess(
  requested: ProxyDeployment,
  namespace: string,
  classConfig: MeshConfig | undefined,
): ProxyDeployment {
  const deployment = withClassPrivileges(classConfig, requested);
  if (fieldsNeedingHostAccess(deployment, namespace, classConfig).length === 0) return deployment;
  const { network, image, env, scheduling } = classConfig?.spec?.proxy ?? {};
  const usesNodeNetwork = (deployment.network ?? "Pod") !== "Pod";
  if (usesNodeNetwork && (network ?? "Pod") === "Pod")
    return restrictToHostAccess({ ...deployment, network: "Pod" }, namespace, classConfig);
  const { image: _image, env: _env, scheduling: _scheduling, ...rest } = deployment;
  return {
    ...rest,
    ...(usesNodeNetwork && network && { network }),
    ...(image !== undefined && { image }),
    ...(env && { env }),
    ...(scheduling && { scheduling }),
  };
}

function withClassPrivileges(classConfig: MeshConfig | undefined, deployment: ProxyDeployment): ProxyDeployment {
  const isPrivilegedField = ([name]: readonly [string, unknown]) =>
    classOnlyProxyFields.some((field) => field === name);
  return Object.fromEntries([
    ...Object.entries(deployment).filter((entry) => !isPrivilegedField(entry)),
    ...Object.entries(classConfig?.spec?.proxy ?? {}).filter(isPrivilegedField),
  ]);
}
