import type { HTTPCORSFilter, HTTPRequestMirrorFilter } from "@gatewright/crd-types/gateway/v1";
import type { CorsPolicy, Mirror } from "../../../core/ir/index.ts";
import { isToken } from "../../../core/envoy-facts/index.ts";
import { anyOriginWarning } from "../../../filters/index.ts";
import { methods } from "../matches/match.ts";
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
    if (target.skipsGuard) report.warn(field, `has no effect: ${target.message}`);
    else report.unresolve(`${field}.backendRef`, target);
    return undefined;
  }
  return numerator === 0 ? undefined : { cluster: target.cluster.name, fraction: { numerator, denominator } };
}

const defaultMaxAgeSeconds = 5;

const originPattern = /^\*$|^https?:\/\/(((\*\.)?([a-zA-Z0-9-]+\.)*[a-zA-Z0-9-]+|\*)(:[0-9]{1,5})?)$/;

export function translateCors(filter: HTTPCORSFilter, field: string, report: RuleReport): CorsPolicy {
  const {
    allowOrigins = [],
    allowMethods = [],
    allowHeaders = [],
    exposeHeaders = [],
    allowCredentials = false,
  } = filter;
  const { maxAge = defaultMaxAgeSeconds } = filter;

  function check(name: keyof HTTPCORSFilter, values: readonly string[], isValid: (value: string) => boolean): void {
    for (const [index, value] of values.entries())
      if (!isValid(value)) report.refuse(`${field}.${name}[${index}]`, `${JSON.stringify(value)} is not supported`);
    if (name !== "exposeHeaders" && values.includes("*") && values.length > 1)
      report.refuse(`${field}.${name}`, "* cannot be combined with other values");
  }

  check("allowOrigins", allowOrigins, (origin) => originPattern.test(origin));
  check("allowMethods", allowMethods, (method) => method === "*" || methods.has(method));
  check("allowHeaders", allowHeaders, isToken);
  check("exposeHeaders", exposeHeaders, isToken);
  if (!Number.isInteger(maxAge) || maxAge < 1) report.refuse(`${field}.maxAge`, `${maxAge} is less than a second`);
  if (allowCredentials && allowOrigins.some((origin) => /^(https?:\/\/)?\*(:\d+)?$/.test(origin)))
    report.warn(`${field}.allowOrigins`, anyOriginWarning, "any-origin");
  return { allowOrigins, allowMethods, allowHeaders, exposeHeaders, allowCredentials, maxAgeSeconds: maxAge };
}
