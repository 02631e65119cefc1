// The security contexts of an Envoy's pod, which is unprivileged unless it binds a low port in the host's network.
import type { PodSecurityContext, SecurityContext } from "@gatewright/crd-types/core/v1";
import type { Proxy } from "../../core/ir/index.ts";
import { proxyNetwork } from "./network.ts";

/** The user of our image, and of Envoy's default image. */
export const imageUser = 65_532;

/**
 * Whether Envoy must run as root to bind a port below 1024. In the host's network a pod cannot lower the first
 * unprivileged port, and Kubernetes grants capabilities only to root.
 */
export const needsRoot = (proxy: Proxy): boolean =>
  proxyNetwork(proxy) === "Host" && proxy.ports.some(({ port }) => port < 1024);

type SecurityContexts = {
  readonly pod: PodSecurityContext;
  readonly envoy: SecurityContext;
  readonly agent: SecurityContext;
};

export const unprivilegedContext = (isRoot: boolean) => ({
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  runAsNonRoot: !isRoot,
  capabilities: { drop: ["ALL"] },
});

/** OpenShift rejects pods that name a user, so the pod names one only if neither image nor platform provides it. */
export function securityContextsOf(proxy: Proxy, providesUser: boolean): SecurityContexts {
  const isRoot = needsRoot(proxy);
  const user = isRoot ? 0 : providesUser ? undefined : imageUser;
  const agent = unprivilegedContext(isRoot);
  return {
    pod: {
      runAsNonRoot: !isRoot,
      ...(user !== undefined && { runAsUser: user, runAsGroup: user }),
      // In the host's network, connections of the group root would bypass mTLS, so Envoy gets another group:
      // operator/src/mesh/README.md
      ...(proxyNetwork(proxy) === "Host" && { runAsGroup: imageUser }),
      seccompProfile: { type: "RuntimeDefault" },
      // Lets Envoy bind ports below 1024 without privileges. Every pod with a network of its own may set this sysctl.
      ...(proxyNetwork(proxy) !== "Host" && { sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: "0" }] }),
    },
    envoy: isRoot ? { ...agent, capabilities: { ...agent.capabilities, add: ["NET_BIND_SERVICE"] } } : agent,
    agent,
  };
}
