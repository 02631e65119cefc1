import { isProxy } from "../../../cluster/identity/index.ts";
import { parseRouteTableKey } from "../../../core/ir/index.ts";
import type { Translation } from "../../../gatewayapi/index.ts";
import type { LogService } from "../../../serve/ads/index.ts";
import { createRecentRequests, type RecentRequests } from "../model/requests.ts";

/**
 * Keeps the requests that Envoys log to this replica. An Envoy can log only for the Gateway that its certificate names.
 */
export function receiveRequests(
  logs: Pick<LogService, "onRecords"> | undefined,
  translation: Translation,
): RecentRequests {
  const requests = createRecentRequests(translation);
  logs?.onRecords((records, { certificate }) => {
    for (const record of records)
      if (isProxy(parseRouteTableKey(record["table"] ?? "").proxy, certificate?.subjectaltname)) requests.add(record);
  });
  return requests;
}
