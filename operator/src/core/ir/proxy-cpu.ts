import { parseQuantity } from "../kubernetes-facts/index.ts";
import type { ProxyDeployment } from "./proxy.ts";

const defaultConcurrency = 2;

/** The share of its CPU request at which an autoscaler adds pods, unless the settings state another. */
export const defaultTargetCPUPercent = 80;

/** The number of worker threads of each Envoy. */
export function concurrencyOf({ concurrency, resources }: ProxyDeployment): number {
  if (concurrency !== undefined) return concurrency;
  const limit = parseQuantity(resources?.limits?.["cpu"] ?? "");
  return limit === undefined ? defaultConcurrency : Math.max(1, Math.ceil(limit));
}
