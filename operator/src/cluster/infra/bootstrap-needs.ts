// The ports, paths and limits on which an Envoy's pod and its bootstrap configuration must agree.
import { createHash } from "node:crypto";
import { defaultSettings } from "@gatewright/crd-types/internal";
import {
  configurationKey,
  type ConfigurationKey,
  heapLimitOf,
  heapShare,
  type Proxy,
  reservedProxyFolders,
  reservedProxyPorts,
} from "../../core/ir/index.ts";
import { managementLoopback, proxyNetwork } from "./network.ts";

/** The port for readiness, metrics and draining. It is the only one that Gateways cannot use. */
export const managementPort: number = reservedProxyPorts.management;

/** Ports that listeners cannot use in a cluster, with the reason for the status. */
export const reservedPorts: ReadonlyMap<number, string> = new Map([
  [managementPort, "the proxy uses it for its readiness probe"],
]);

export const bootstrapFile = "bootstrap.json";

/** What an Envoy's bootstrap configuration must contain for the rest of the deployment to work. */
export type BootstrapRequirements = {
  /**
   * Envoy's `node.cluster`: the configuration that it requests. The pod's name is passed separately, by
   * `--service-node`.
   */
  readonly nodeCluster: ConfigurationKey;
  /** A Unix socket, reachable only within the container. */
  readonly admin: { readonly path: string };
  /** A listener, by default on all addresses. GET `drain.path` starts draining and responds after `seconds`. */
  readonly management: {
    readonly address?: string;
    readonly port: number;
    readonly drain?: { readonly path: string; readonly seconds: number };
  };
  readonly maxHeapBytes: number;
};

/** Where the proxy's ConfigMap and its Secret (`ca.crt`, `tls.crt`, `tls.key`, updated at run time) are mounted. */
export const proxyFolders = {
  configFolder: reservedProxyFolders.config,
  secretFolder: reservedProxyFolders.identity,
} as const;

/** The runtime key by which the pod tells Envoy its real memory limit, which a LimitRange may have changed. */
export const containerMemory = { runtimeKey: "gatewright.container_memory_bytes", heapShare } as const;

export function bootstrapRequirementsOf(proxy: Proxy): BootstrapRequirements {
  const { namespace, name, uid, deployment } = proxy;
  const seconds = deployment.drainSeconds ?? defaultSettings.proxy.drainSeconds;
  // Other pods can reach this port too, so the path must not be guessable.
  const path = `/drain/${createHash("sha256").update(uid).digest("hex").slice(0, 32)}`;
  return {
    nodeCluster: configurationKey({ namespace, name }),
    admin: { path: `${reservedProxyFolders.work}/admin.sock` },
    management: {
      ...(proxyNetwork(proxy) === "Host" && { address: managementLoopback(proxy) }),
      port: managementPort,
      ...(seconds > 0 && { drain: { path, seconds } }),
    },
    maxHeapBytes: heapLimitOf(deployment),
  };
}
