import type { checkRules } from "../../../operator/src/core/ir/index.ts";
import type { Case } from "./case.ts";
import { guardCases } from "./guards.ts";
import type { withoutCase } from "./other-warnings.ts";
import { rewriteCases } from "./rewrites.ts";
import { ruleCases } from "./rules.ts";

type AboutGuards = Exclude<keyof typeof checkRules, (typeof withoutCase)[number]>;

/** A new warning needs a case here if it gives advice about guards, and otherwise a place in other-warnings.ts. */
export const cases: Record<AboutGuards, Readonly<Record<string, Case>>> = {
  ...guardCases,
  ...rewriteCases,
  ...ruleCases,
};
