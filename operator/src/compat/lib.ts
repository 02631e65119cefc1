import { type Answer, rejectionMessage } from "../core/lib/index.ts";

export * from "../core/lib/index.ts";

/** @deprecated Use `Answer`. */
export type Verdict = Answer;

/** @deprecated Use `rejectionMessage`. */
export const refusalMessage = rejectionMessage;
