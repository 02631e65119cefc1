// Picks the most specific of the settings that a request can have only once, such as a CORS policy: the one that the
// rule lists, then one that targets the rule, then one that targets the route. A gate is the filter that marks the
// requests which are excepted from a setting. docs/reference/filter-laws.md
import type { HTTPRouteFilter } from "@gatewright/crd-types/gateway/v1";
import type { RequestFilter } from "../../../core/ir/index.ts";
import { traitsOf } from "../../../filters/index.ts";
import type { TargetingFilter } from "../../views.ts";
import type { References } from "../references.ts";

type ExclusiveSetting = {
  readonly kind: "answer" | "idleTimeout" | "pathRewrite" | "cors" | "storedResponses";
  /** Set if requests that skip the setting get a copy of the rule. */
  readonly gate?: RequestFilter;
  /** Set for a `cors` filter that some requests skip. These need the next policy, and Envoy reads the last of the list. */
  readonly leavesGaps?: boolean;
};

/** A `moduleOverride` or a `buffer` may refuse requests, so a more specific one never replaces it. */
function exclusiveSettingsOf(found: ReturnType<References["attached"]>): readonly ExclusiveSetting[] {
  if (found.kind === "unresolved") return [];
  if (found.kind === "setting")
    return found.form === "moduleOverride" ? [] : [{ kind: found.form, ...(found.gate && { gate: found.gate }) }];
  const { isCors, storesResponses } = traitsOf(found.extension);
  if (isCors) return [{ kind: "cors", leavesGaps: found.extension.except !== undefined }];
  return storesResponses ? [{ kind: "storedResponses" }] : [];
}

const settingsListedIn = (filter: HTTPRouteFilter, references: References): readonly ExclusiveSetting[] => [
  ...(filter.extensionRef ? exclusiveSettingsOf(references.filter(filter.extensionRef)) : []),
  ...(filter.requestRedirect ? [{ kind: "answer" } as const] : []),
  ...((filter.urlRewrite ?? filter.requestRedirect)?.path ? [{ kind: "pathRewrite" } as const] : []),
  ...(filter.cors ? [{ kind: "cors" } as const] : []),
];

/**
 * Leaves out the targeting filters that a more specific setting overrides, and puts the others in order of specificity.
 * `skips` has the gates of the settings that are absent from this copy of the rule. `gates` are those of the settings
 * that are overridden here, but apply in another copy.
 */
export function keepMostSpecificSettings<T extends TargetingFilter>(
  targeting: readonly T[],
  listed: readonly HTTPRouteFilter[],
  references: References,
  skips: readonly RequestFilter[] = [],
): { readonly kept: readonly T[]; readonly gates: readonly RequestFilter[] } {
  if (targeting.length === 0) return { kept: targeting, gates: [] };
  const isPresent = ({ gate }: ExclusiveSetting) => !skips.some(({ origin }) => origin?.name === gate?.origin?.name);
  const settingsOf = ({ filter }: T) => exclusiveSettingsOf(references.attached(filter)).filter(isPresent);
  const listedSettings = listed.flatMap((filter) => settingsListedIn(filter, references)).filter(isPresent);
  const ruleTargetedSettings = targeting.filter(({ rule }) => rule !== undefined).flatMap(settingsOf);
  const gates: RequestFilter[] = [];
  function isOverridden(each: T): boolean {
    const [own] = settingsOf(each);
    const stronger = each.rule === undefined ? [...listedSettings, ...ruleTargetedSettings] : listedSettings;
    const competing = stronger.filter(({ kind }) => kind === own?.kind);
    if (competing.every(({ leavesGaps }) => leavesGaps)) return false;
    if (own?.gate && competing.every(({ gate }) => gate)) gates.push(own.gate);
    return true;
  }
  const isLast = (each: T) => each.rule !== undefined && settingsOf(each).length > 0;
  const kept = targeting.filter((each) => !isOverridden(each));
  return { kept: kept.toSorted((left, right) => Number(isLast(left)) - Number(isLast(right))), gates };
}
