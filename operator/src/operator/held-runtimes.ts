// Delays the rollout of a new Envoy image or environment (a runtime) to a Gateway, until a separate Envoy with that
// runtime has test-loaded the Gateway's dynamic modules.
import { defaultImage, withoutPatchedEnv } from "../cluster/infra/index.ts";
import { configurationOf, type GatewayKey, type Proxy } from "../core/ir/index.ts";
import type { Delivery } from "../serve/delivery/index.ts";
import { runtimeOf } from "./proxy-crashes.ts";

export type HeldRuntimesOptions = {
  readonly trials: Pick<Delivery["trials"], "heldBack">;
  /** Returns the pod spec of the Gateway's Deployment or DaemonSet in the cluster. */
  readonly podSpecOf: (gateway: GatewayKey) => unknown;
  readonly proxyImage?: string | undefined;
};

export function createHeldRuntimes({ trials, podSpecOf, proxyImage = defaultImage }: HeldRuntimesOptions) {
  const heldGateways = new Set<GatewayKey>();
  return {
    /**
     * Returns the proxy to deploy now: while the test load is pending, it keeps the image and environment that the
     * cluster runs.
     */
    apply: (gateway: GatewayKey, proxy: Proxy): Proxy => {
      const { image = proxyImage, env = {} } = proxy.deployment;
      const awaitsTestLoad = trials
        .heldBack()
        .some((each) => each.proxy === configurationOf(gateway) && each.isHeld({ image, env }));
      const spec = awaitsTestLoad ? podSpecOf(gateway) : undefined;
      const deployedRuntime = spec === undefined ? undefined : runtimeOf(withoutPatchedEnv(spec, proxy));
      if (deployedRuntime === undefined) return proxy;
      heldGateways.add(gateway);
      return { ...proxy, deployment: { ...proxy.deployment, ...deployedRuntime } };
    },
    /** The Gateways that no longer wait. Each is returned once. */
    takeReleased: (): readonly GatewayKey[] => {
      const waiting = new Set(heldGateways.size === 0 ? [] : trials.heldBack().map(({ proxy }) => proxy));
      const released = [...heldGateways].filter((gateway) => !waiting.has(configurationOf(gateway)));
      for (const gateway of released) heldGateways.delete(gateway);
      return released;
    },
  };
}
