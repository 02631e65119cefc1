import type { TranslationTables } from "../explain/index.ts";
import type { ObjectFieldRef } from "../overview/index.ts";

/** A finished translation, which `diff` and `exposure` analyze. */
export type Configuration = TranslationTables & {
  /** Whether the object is a made-up stub for one that the input lacks. */
  readonly isAssumed?: (ref: ObjectFieldRef) => boolean;
};
