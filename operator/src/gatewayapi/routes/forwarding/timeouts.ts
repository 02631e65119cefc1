import type { HTTPRouteRetry, HTTPRouteTimeouts } from "@gatewright/crd-types/gateway/v1";
import type { RetryPolicy } from "../../../core/ir/index.ts";
import { parseDurationMs } from "../../../core/kubernetes-facts/index.ts";
import type { RuleReport } from "../report.ts";

export type Timeouts = { readonly requestTimeoutMs?: number; readonly backendTimeoutMs?: number };

/** Translates a rule's `timeouts`: https://gateway-api.sigs.k8s.io/geps/gep-1742/ */
export function translateTimeouts(timeouts: HTTPRouteTimeouts | undefined, report: RuleReport): Timeouts {
  const request = parseDurationField(timeouts?.request, "timeouts.request", report);
  const backend = parseDurationField(timeouts?.backendRequest, "timeouts.backendRequest", report);
  if (request !== undefined && request > 0 && backend !== undefined && backend > request)
    report.refuse("timeouts.backendRequest", "is longer than the timeout of the whole request");
  return {
    ...(request !== undefined && { requestTimeoutMs: request }),
    ...(backend !== undefined && { backendTimeoutMs: backend }),
  };
}

const defaultAttempts = 1;
/** Envoy rejects a base interval of zero. */
const minBackoffMs = 1;

/** Translates a rule's `retry`: https://gateway-api.sigs.k8s.io/geps/gep-1731/ */
export function translateRetry(retry: HTTPRouteRetry | undefined, report: RuleReport): RetryPolicy | undefined {
  if (retry === undefined) return undefined;
  const { codes = [], attempts = defaultAttempts } = retry;
  const backoff = parseDurationField(retry.backoff, "retry.backoff", report);
  for (const [index, code] of codes.entries())
    if (!Number.isInteger(code) || code < 400 || code > 599)
      report.refuse(`retry.codes[${index}]`, `${code} is not a status from 400 to 599`);
  if (!Number.isInteger(attempts) || attempts < 0)
    report.refuse("retry.attempts", `${attempts} is not a valid number of attempts`);
  return {
    attempts,
    statusCodes: [...new Set(codes)].toSorted((left, right) => left - right),
    ...(backoff !== undefined && { backoffMs: Math.max(backoff, minBackoffMs) }),
  };
}

function parseDurationField(text: string | undefined, field: string, report: RuleReport): number | undefined {
  if (text === undefined) return undefined;
  const parsed = parseDurationMs(text);
  if (parsed === undefined) report.refuse(field, `${JSON.stringify(text)} is not a duration such as 500ms or 1m30s`);
  return parsed;
}
