// Reads `namespaceBudget`, a class's quota for each namespace's Envoy configuration and requests in flight. A typo such
// as `128m` must neither reject all routes nor remove the limit.
import { type MeshConfigSpec, MeshConfigReasonInvalid } from "@gatewright/crd-types/config/v1";
import { defaultSettings } from "@gatewright/crd-types/internal";
import type { Proxy } from "../core/ir/index.ts";
import { formatMebibytes } from "../core/kubernetes-facts/index.ts";
import { bytesOfSize } from "../filters/index.ts";
import type { Problem } from "./problem.ts";

const byteBudgetFields = ["configuration", "bufferedBytes"] as const;
type Size = (typeof byteBudgetFields)[number];

/** These bytes also replace an invalid size, and warnings use them if a class turns the limit off. */
export const defaultBudgetBytes = (size: Size): number => bytesOfSize(defaultSettings.namespaceBudget[size]);

const isOff = (value: string | number | undefined): boolean => String(value) === "0";
const isValid = (value: string | number): boolean => isOff(value) || bytesOfSize(value) >= 2 ** 20;

export function budgetBytesOf(spec: MeshConfigSpec | undefined, size: Size): number | undefined {
  const value = spec?.namespaceBudget?.[size];
  if (value === undefined || isOff(value)) return undefined;
  return isValid(value) ? bytesOfSize(value) : defaultBudgetBytes(size);
}

/** The class's limits on each namespace's requests in flight. */
export function inFlightBudgetOf(spec: MeshConfigSpec | undefined): Pick<Proxy, "namespaceBudget"> {
  const [requests, bufferedBytes] = [spec?.namespaceBudget?.requests, budgetBytesOf(spec, "bufferedBytes")];
  const namespaceBudget = { ...(requests && { requests }), ...(bufferedBytes && { bufferedBytes }) };
  return Object.keys(namespaceBudget).length === 0 ? {} : { namespaceBudget };
}

export const budgetProblems = (spec: MeshConfigSpec | undefined): readonly Problem[] =>
  byteBudgetFields.flatMap((size) => {
    const value = spec?.namespaceBudget?.[size];
    if (value === undefined || isValid(value)) return [];
    const message = `must be a size of at least 1Mi, or 0 for no limit; the budget is ${formatMebibytes(defaultBudgetBytes(size))} instead`;
    return { reason: MeshConfigReasonInvalid, field: `spec.namespaceBudget.${size}`, message };
  });
