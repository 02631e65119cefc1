import type { TranslationTables } from "../explain/index.ts";
import type { ObjectFieldRef } from "../overview/index.ts";

/** A finished translation whose requests are divided into classes. */
export type Configuration = TranslationTables & {
  /** Whether the object is a stand-in for one that the input lacks. */
  readonly isAssumed?: (ref: ObjectFieldRef) => boolean;
};
