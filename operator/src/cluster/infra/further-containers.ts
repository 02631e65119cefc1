// We create these pods with the operator's permissions, so only a class can add containers, volumes and a cloud role.
// Its Gateways may then not choose image, environment or nodes, or their owners could run code with those permissions.
// Embedding Kubernetes' full types would make the CRD almost too large for `kubectl apply`, so rarer fields need a
// patch.
import type { Container } from "@gatewright/crd-types/core/v1";
import type { FurtherContainer, Proxy } from "../../core/ir/index.ts";
import { imageUser, needsRoot, unprivileged } from "./security.ts";

/** The default requests, without which a namespace with a ResourceQuota would reject the pod. */
const defaultRequests = { cpu: "10m", memory: "32Mi" } as const;

/** Converts quantities to text, since they may be written as numbers. */
const asTexts = (amounts: Readonly<Record<string, string | number>>) =>
  Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, String(amount)]));

/**
 * The init containers and sidecars that the GatewayClass's settings add. Kubernetes runs a sidecar as an init container
 * that restarts.
 */
export function furtherContainers(proxy: Proxy): readonly Container[] {
  const { initContainers = [], sidecars = [] } = proxy.deployment;
  const containerOf = ({ resources = {}, securityContext, ...rest }: FurtherContainer): Container => {
    // A resource with a limit gets no default request, because Kubernetes then uses the limit as the request.
    const missing = Object.entries(defaultRequests).filter(([name]) => resources.limits?.[name] === undefined);
    return {
      ...rest,
      resources: {
        requests: asTexts({ ...Object.fromEntries(missing), ...resources.requests }),
        ...(resources.limits && { limits: asTexts(resources.limits) }),
      },
      securityContext: {
        ...unprivileged(securityContext?.runAsUser === 0),
        // Kubernetes rejects a privileged container with `allowPrivilegeEscalation: false`.
        ...(securityContext?.privileged === true && { allowPrivilegeEscalation: true }),
        ...(needsRoot(proxy) && { runAsUser: imageUser, runAsGroup: imageUser }),
        ...securityContext,
      },
    };
  };
  return [
    ...initContainers.map(containerOf),
    ...sidecars.map((sidecar): Container => ({ ...containerOf(sidecar), restartPolicy: "Always" })),
  ];
}
