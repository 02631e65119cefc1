import type { HTTPRequestMirrorFilter } from "@gatewright/crd-types/gateway/v1";
import type { Mirror } from "../../../core/ir/index.ts";
import type { References } from "../references.ts";
import type { RuleReport } from "../report.ts";

/**
 * Translates a mirror. Returns undefined if its fraction is zero or its reference cannot be resolved; the rule is then
 * served without it.
 */
export function translateMirror(
  { backendRef, percent, fraction }: HTTPRequestMirrorFilter,
  field: string,
  references: References,
  report: RuleReport,
): Mirror | undefined {
  const { numerator, denominator = 100 } = fraction ?? { numerator: percent ?? 100 };
  if (percent !== undefined && fraction !== undefined) report.refuse(field, "cannot have both percent and fraction");
  const isShare =
    Number.isInteger(numerator) && Number.isInteger(denominator) && 0 <= numerator && numerator <= denominator;
  if (!isShare || denominator < 1)
    report.refuse(field, `${numerator} of ${denominator} requests is not a valid fraction`);
  const target = references.backend(backendRef, "mirror");
  if (target.kind === "unresolved") {
    if (target.skipsGuard) report.remark(field, `has no effect: ${target.message}`);
    else report.unresolve(`${field}.backendRef`, target);
    return undefined;
  }
  return numerator === 0 ? undefined : { cluster: target.cluster.name, fraction: { numerator, denominator } };
}
