import type { ModuleFailureReason } from "./types.ts";

/** Why a wasm or dynamic module cannot be fetched or used, in words for the author of the extension. */
export class ModuleFault extends Error {
  override readonly name = "ModuleFault";
  readonly reason: ModuleFailureReason;
  /** Whether the failure is transient, so that the same request may succeed a moment later. */
  readonly isPassing: boolean;
  /** Set if the requested file itself is invalid, so that fetching it again cannot help. */
  readonly isFinal: boolean;
  /** How long the server asks clients to wait. */
  readonly retryAfterMs: number;

  constructor(
    reason: ModuleFailureReason,
    message: string,
    options: { readonly isPassing?: boolean; readonly isFinal?: boolean; readonly retryAfterMs?: number } = {},
  ) {
    super(message);
    this.reason = reason;
    this.isPassing = options.isPassing ?? false;
    this.retryAfterMs = options.retryAfterMs ?? 0;
    this.isFinal = options.isFinal ?? false;
  }
}

export const isSignatureReason = (reason: string): boolean =>
  reason === "SignatureMissing" || reason === "SignatureInvalid";
