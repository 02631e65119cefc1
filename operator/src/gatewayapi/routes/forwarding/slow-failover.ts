// Detects when a large upload cannot be retried on a standby (a failover backend), for a warning:
// xds/clusters/failover.ts
import type { RequestFilter, WeightedBackend } from "../../../core/ir/index.ts";
import { failoverBufferBytes, hasOrderNeed, traitsOf } from "../../../filters/index.ts";

const largeUpload = `an upload of more than ${failoverBufferBytes / 2 ** 20} MiB`;

export const missedFailoverWarning = `${largeUpload} can get 503 instead of the standby until the backend's health check has failed; a buffer filter prevents that`;

/**
 * Whether an upload can fill the route's buffer while `filter` waits for its server. Envoy then makes only one attempt.
 * `requestFilters` are the filters that the request passes. One that buffers the whole body makes the buffer large
 * enough.
 */
export function delaysFailover(
  filter: RequestFilter,
  requestFilters: readonly RequestFilter[],
  { members }: WeightedBackend,
): boolean {
  if (members === undefined || !filter.servers?.length) return false;
  const { isInstant, replacesResponses } = traitsOf(filter);
  return !isInstant && !replacesResponses && !requestFilters.some((each) => hasOrderNeed(traitsOf(each), "wholeBody"));
}
