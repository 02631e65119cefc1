import { heapLimitOf, type ProxyDeployment } from "../../core/ir/index.ts";
import type { Logger } from "../../core/lib/index.ts";

/**
 * Warns of the settings of `proxy` that would replace Envoy's pods in a cluster, and that a user can expect to work
 * here too. Call the result with each new version of a Gateway's settings, or with undefined when the Gateway is gone.
 */
export function createIgnoredSettings(logger: Logger) {
  const known = new Map<string, ProxyDeployment>();
  return (gateway: string, deployment: ProxyDeployment | undefined): void => {
    const before = known.get(gateway);
    if (deployment === undefined) return void known.delete(gateway);
    known.set(gateway, deployment);
    if (deployment.logLevel !== undefined && deployment.logLevel !== before?.logLevel)
      logger.warn({ gateway }, "standalone mode ignores proxy.logLevel; --log-level debug shows more of Envoy's log");
    if (before !== undefined && heapLimitOf(before) !== heapLimitOf(deployment))
      logger.warn({ gateway }, "a running Envoy keeps the limit of its heap; restart to apply proxy.resources");
  };
}
