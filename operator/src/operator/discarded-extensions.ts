import type { ExtensionPlans } from "../gatewayapi/index.ts";
import type { Logger } from "../core/lib/index.ts";

/**
 * Returns a function to call after each round. It logs a warning for each changed TrafficExtension that passed
 * admission but cannot run.
 */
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
