import { type ApiResponse, ApiUnreachableError } from "./api-server.ts";

/** How a list or watch request to the API server has ended. The list-watch loop decides by it what to do next. */
export type AttemptOutcome =
  | { readonly kind: "listed" }
  /** The list is older than what we have seen, and is to be repeated. */
  | { readonly kind: "late"; readonly delayMs: number }
  /** The server has ended the watch at its timeout. */
  | { readonly kind: "ended" }
  /** The watch has ended early, or has run past its timeout. */
  | { readonly kind: "untimely" }
  /** The server no longer has the requested resourceVersion or page. */
  | { readonly kind: "expired" }
  | { readonly kind: "response"; readonly response: ApiResponse }
  | { readonly kind: "unreadable" | "unreachable"; readonly message: string }
  | { readonly kind: "failed"; readonly error: unknown };

/** Thrown inside a watch's callback to end that watch. */
export class WatchInterruption extends Error {
  readonly outcome: AttemptOutcome;
  constructor(outcome: AttemptOutcome) {
    super(outcome.kind);
    this.outcome = outcome;
  }
}

export const outcomeOfResponse = (response: ApiResponse): AttemptOutcome =>
  response.status === 410 ? { kind: "expired" } : { kind: "response", response };

export function outcomeOfError(error: unknown): AttemptOutcome {
  if (error instanceof WatchInterruption) return error.outcome;
  if (error instanceof ApiUnreachableError) return { kind: "unreachable", message: error.message };
  return { kind: "failed", error };
}
