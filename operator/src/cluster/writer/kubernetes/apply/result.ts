import type { DesiredObject } from "../../../../core/kubernetes-facts/index.ts";
import type { RequestResult } from "../status/outcome.ts";

/** The result of applying or deleting one Kubernetes object of a Gateway's proxies. */
export type ApplyResult =
  | { readonly kind: "done" }
  | { readonly kind: "wait"; readonly delayMs: number }
  /** The Gateway or its namespace is being deleted: create nothing. */
  | { readonly kind: "going" }
  /** Try again later; `message` is set if users can fix the cause. */
  | { readonly kind: "failed"; readonly message?: string; readonly retryAfterMs?: number }
  /** A requested address is not available. */
  | { readonly kind: "unaddressed"; readonly request: string; readonly message: string };

export const done: ApplyResult = { kind: "done" };

/**
 * Reports a failed Service as a missing address instead, if the Service exists only for that address. `services` maps
 * the names of such Services to their `requestedAddressKey`.
 */
export function asAddressFailure(
  services: ReadonlyMap<string, string> | undefined,
  { kind, metadata }: DesiredObject,
  result: ApplyResult,
): ApplyResult {
  if (result.kind !== "failed" || result.message === undefined || kind !== "Service") return result;
  const request = services?.get(metadata.name);
  return request === undefined ? result : { kind: "unaddressed", request, message: result.message };
}

/** The result of a write that has failed. A failure without a message is the server's fault, not the user's. */
export function failedApplyResult(
  attemptedAction: string,
  outcome: Exclude<RequestResult, { readonly kind: "done" }>,
): ApplyResult {
  switch (outcome.kind) {
    case "unavailable":
      return {
        kind: "failed",
        ...(outcome.retryAfterMs !== undefined && { retryAfterMs: outcome.retryAfterMs }),
      };
    case "conflict":
      return { kind: "failed" };
    case "gone":
      return { kind: "failed", message: `${attemptedAction}: its namespace or its kind does not exist` };
    case "forbidden":
    case "refused":
    case "failed":
      return { kind: "failed", message: `${attemptedAction}: ${outcome.message}` };
  }
}
