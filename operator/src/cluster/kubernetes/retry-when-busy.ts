import { retry } from "../../core/lib/index.ts";
import type { ApiRequest, ApiResponse } from "./api-server.ts";
import type { ClusterConnection } from "./connect.ts";

/** As many retries as kubectl makes. */
const maxRetries = 10;
const maxDelayMs = 60_000;

/**
 * Repeats requests that a busy API server defers. This is for commands: the operator has its own loops that try again.
 * https://kubernetes.io/docs/concepts/cluster-administration/flow-control/
 */
export function retryWhenBusy(cluster: ClusterConnection, onFirstWait?: () => void): ClusterConnection {
  let hasWaited = false;

  const request = (sent: ApiRequest) =>
    retry<ApiResponse>(async (retries) => {
      const response = await cluster.api.request(sent);
      const { status, retryAfterMs = Infinity } = response;
      if ((status !== 429 && status < 500) || retryAfterMs > maxDelayMs || retries === maxRetries)
        return { kind: "done", result: response };
      if (!hasWaited) onFirstWait?.();
      hasWaited = true;
      return { kind: "again", afterMs: retryAfterMs };
    });
  return { ...cluster, api: { ...cluster.api, request } };
}
