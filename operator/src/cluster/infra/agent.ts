// Builds the container of the agent: a sidecar that passes xDS on to Envoy, and downloads modules for it.
import type { Container } from "@gatewright/crd-types/core/v1";
import { reservedProxyFolders, reservedProxyPorts } from "../../core/ir/index.ts";

export type AgentSettings = {
  readonly image: string;
  readonly adsName: string;
  /** The host at which the agent reaches the operator. Default: `adsName`. */
  readonly adsHost?: string;
  readonly adsPort: number;
};

/** The volume that agent and Envoy share, with the socket and the modules. */
export const agentMount = { name: "agent", mountPath: reservedProxyFolders.agent } as const;
export const agentSocket = `${agentMount.mountPath}/xds.sock`;

const metricsPort = reservedProxyPorts.agentMetrics;

/** It needs no probes: Envoy keeps serving without it, and is not ready before it has passed on a configuration. */
export const agentContainer = (
  { image, adsName, adsHost, adsPort }: AgentSettings,
  servesMetrics: boolean,
): Container => ({
  name: "agent",
  image,
  // As a sidecar it starts before Envoy, and ends after Envoy has drained.
  restartPolicy: "Always",
  args: [
    "agent",
    `--socket=${agentSocket}`,
    `--module-cache=${agentMount.mountPath}/modules`,
    `--identity-folder=${reservedProxyFolders.identity}`,
    `--ads-name=${adsName}`,
    ...(adsHost === undefined ? [] : [`--ads-host=${adsHost}`]),
    `--ads-port=${adsPort}`,
    ...(servesMetrics ? [`--metrics-port=${metricsPort}`] : []),
  ],
  ...(servesMetrics && { ports: [{ name: "agent-metrics", containerPort: metricsPort, protocol: "TCP" }] }),
  resources: { requests: { cpu: "10m", memory: "128Mi" } },
  volumeMounts: [agentMount, { name: "identity", mountPath: reservedProxyFolders.identity, readOnly: true }],
});
