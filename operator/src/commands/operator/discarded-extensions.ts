import type { ExtensionPlans } from "../../gatewayapi/index.ts";
import type { Logger } from "../../core/lib/index.ts";

/** Returns a function for the end of each round. It warns of changed TrafficExtensions that admission let through but that cannot run. */
export function logDiscardedExtensions(plans: ExtensionPlans, logger: Logger): () => void {
  const changed = plans.watch();
  return () => {
    for (const key of changed.take())
      for (const [gatewayClass, plan] of plans.get(key) ?? [])
        if (plan.kind !== "valid")
          logger.warn(
            { gatewayClass, field: plan.problem.field },
            `trafficextension ${key} discarded: ${plan.problem.message}`,
          );
  };
}
