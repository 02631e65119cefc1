import { rejectionMessage } from "../core/lib/index.ts";

export * from "../core/lib/index.ts";

/** @deprecated Use `rejectionMessage`. */
export const refusalMessage = rejectionMessage;
