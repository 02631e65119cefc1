// Delays the rollout of a new Envoy image or environment (a runtime) to a Gateway, until its dynamic modules have
// passed a trial with it: a test load in a separate Envoy.
import { defaultImage, withoutPatchedEnv } from "../../cluster/infra/index.ts";
import { configurationOf, type GatewayKey, type Proxy } from "../../core/ir/index.ts";
import type { Delivery } from "../../serve/delivery/index.ts";
import { runtimeOf } from "./proxy-crashes.ts";

export type HeldRuntimesOptions = {
  readonly trials: Pick<Delivery["trials"], "heldBack">;
  /** Returns the pod spec of the Gateway's Deployment or DaemonSet in the cluster. */
  readonly podSpecOf: (gateway: GatewayKey) => unknown;
  readonly proxyImage?: string | undefined;
};

export function createHeldRuntimes({ trials, podSpecOf, proxyImage = defaultImage }: HeldRuntimesOptions) {
  const held = new Set<GatewayKey>();
  return {
    /** Returns the proxy as it may be deployed now. */
    apply: (gateway: GatewayKey, proxy: Proxy): Proxy => {
      const { image = proxyImage, env = {} } = proxy.deployment;
      const waits = trials
        .heldBack()
        .some((each) => each.proxy === configurationOf(gateway) && each.isHeld({ image, env }));
      const spec = waits ? podSpecOf(gateway) : undefined;
      const current = spec === undefined ? undefined : runtimeOf(withoutPatchedEnv(spec, proxy));
      if (current === undefined) return proxy;
      held.add(gateway);
      return { ...proxy, deployment: { ...proxy.deployment, ...current } };
    },
    /** The Gateways that no longer wait. Each is returned once. */
    takeReleased: (): readonly GatewayKey[] => {
      const waiting = new Set(held.size === 0 ? [] : trials.heldBack().map(({ proxy }) => proxy));
      const released = [...held].filter((gateway) => !waiting.has(configurationOf(gateway)));
      for (const gateway of released) held.delete(gateway);
      return released;
    },
  };
}
