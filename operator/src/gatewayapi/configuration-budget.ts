import { type MeshConfigSpec, MeshConfigReasonInvalid } from "@gatewright/crd-types/config/v1";
import { formatMebibytes } from "../core/lib/index.ts";
import { bytesOfSize } from "../filters/index.ts";
import type { Problem } from "./problem.ts";

/** Past this cost, the routes of a namespace get a warning if their class sets no budget. */
export const defaultConfigurationBudget = 128 * 2 ** 20;

const bytesOf = (stated: string | number): number | undefined => {
  const bytes = bytesOfSize(stated);
  return bytes >= 2 ** 20 ? bytes : undefined;
};

/** The budget that a class enforces. A slip such as `128m` must neither close all routes nor lift the budget. */
export function configurationBudgetOf(spec: MeshConfigSpec | undefined): number | undefined {
  const stated = spec?.namespaceBudget?.configuration;
  return stated === undefined ? undefined : (bytesOf(stated) ?? defaultConfigurationBudget);
}

export function configurationBudgetProblems(spec: MeshConfigSpec | undefined): readonly Problem[] {
  const stated = spec?.namespaceBudget?.configuration;
  if (stated === undefined || bytesOf(stated) !== undefined) return [];
  const message = `must be a size of at least 1Mi; the budget is ${formatMebibytes(defaultConfigurationBudget)} instead`;
  return [{ reason: MeshConfigReasonInvalid, field: "spec.namespaceBudget.configuration", message }];
}
