import type { TranslationTables } from "../explain/index.ts";
import type { ObjectFieldRef } from "../overview/index.ts";

/** The tables translated from a set of manifests: the input of `gatewright diff` and `gatewright exposure`. */
export type Configuration = TranslationTables & {
  /** Whether the object is a made-up stub for one that the input lacks. */
  readonly isAssumed?: (ref: ObjectFieldRef) => boolean;
};
