import type { HTTPRequestMirrorFilter } from "@gatewright/crd-types/gateway/v1";
import type { Mirror } from "../../core/ir/index.ts";
import { restrictsAccess, traitsOf } from "../../filters/index.ts";
import type { References } from "./references.ts";
import type { RuleReport } from "./report.ts";

/** Undefined: nothing is mirrored, because the fraction is zero or the reference cannot be resolved. The rule is still served. */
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
  const target = references.backend(backendRef);
  if (target.kind === "unresolved") {
    report.unresolve(`${field}.backendRef`, target);
    return undefined;
  }
  const guard = target.filters?.find(({ isGuard, extension }) =>
    extension ? restrictsAccess(traitsOf(extension)) : isGuard,
  )?.key;
  // Mirrored requests bypass filters, so anyone who may refer to a Service could reach it unguarded.
  if (guard !== undefined) {
    report.remark(
      field,
      `has no effect: HTTPFilter ${guard} guards the Service, and copies of requests do not pass it`,
    );
    return undefined;
  }
  return numerator === 0 ? undefined : { cluster: target.cluster.name, fraction: { numerator, denominator } };
}
