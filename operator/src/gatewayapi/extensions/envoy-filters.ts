// Translates Istio's EnvoyFilters. We support only patches that override a dynamic module's config for some routes.
import type { EnvoyFilter, PatchMatch } from "@gatewright/crd-types/networking/v1alpha3";
import { type ModuleOverride, parseExtensionName } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { createdAt } from "../created-at.ts";
import type { TranslationInputs } from "../inputs.ts";
import { prefixFields, type Problem } from "../problem.ts";
import { type Grants, objectRejectionOf, overrideProblem, overrideTestFailure } from "../refs/index.ts";
import { parsePatch, perFilterConfigField } from "./patch.ts";
import { hasGuardPhase } from "./phase.ts";
import { failStrategyOf } from "./running.ts";
import { unreadFieldsOf } from "../../core/store/index.ts";
import { asProblems } from "../unread.ts";

export type RoutePatch = {
  readonly match: PatchMatch;
  readonly override: ModuleOverride;
  /** Whether the matched routes return 500: the patch is an invalid override of a guard, or Envoy rejects it. */
  readonly isBlocking: boolean;
};

export type EnvoyFilterView = {
  readonly priority: number;
  readonly createdAt: string;
  readonly patches: readonly RoutePatch[];
  readonly problems: readonly Problem[];
};

/** Translates the EnvoyFilters whose keys are in the table `selecting`. */
export const createEnvoyFilters = (
  graph: Graph,
  inputs: TranslationInputs,
  grants: Grants,
  selecting: Table<unknown>,
): Table<EnvoyFilterView> =>
  graph.join<EnvoyFilterView>("envoyFilters", {
    keysOf: [selecting],
    compute: (key) => {
      const object = inputs.store.objects.EnvoyFilter.get(key);
      return object && translateEnvoyFilter(object, inputs, grants);
    },
  });

const withFailClosedNote = (problem: Problem): Problem => ({
  ...problem,
  message: `${problem.message}; the rules that the patch matches return 500`,
  closesRules: true,
});

function translateEnvoyFilter(object: EnvoyFilter, inputs: TranslationInputs, grants: Grants): EnvoyFilterView {
  const { namespace = "", name = "" } = object.metadata;
  const { configPatches = [], priority = 0 } = object.spec;
  const origin = { kind: "EnvoyFilter", namespace, name } as const;
  const rejection = objectRejectionOf(inputs.quarantine, origin.kind, object);
  const problems: Problem[] =
    rejection === undefined ? [] : [{ reason: "Rejected", message: `Envoy rejected the configuration: ${rejection}` }];
  problems.push(...asProblems(unreadFieldsOf(object)));
  const patches = configPatches.flatMap((patch, index) => {
    const report = (problem: Problem) => problems.push(prefixFields(`spec.configPatches[${index}]`, problem));
    const entries = parsePatch(patch);
    if ("reason" in entries) {
      report(entries);
      return [];
    }
    return entries.flatMap(({ problem: own, ...entry }) => {
      const key = parseExtensionName(entry.extension) ?? "";
      const failure = overrideTestFailure(key, entry, inputs);
      const problem = overrideProblem(key, origin, inputs, grants) ?? own ?? failure;
      const isUnread = unreadFieldsOf(object, ["configPatches", index]).length > 0;
      const isBad = problem !== undefined || rejection !== undefined || isUnread;
      const spec = inputs.store.objects.TrafficExtension.get(key)?.spec;
      // With the fail strategy `deny`, a rejected override fails closed even if it is not a guard: it may have been in
      // effect until a new build made Envoy reject it.
      const failsClosed =
        spec !== undefined &&
        (hasGuardPhase(spec) || (rejection ?? failure) !== undefined) &&
        failStrategyOf(spec) === "deny";
      if (problem !== undefined)
        report({ field: perFilterConfigField, ...(failsClosed ? withFailClosedNote(problem) : problem) });
      if (isBad && !failsClosed) return [];
      return [{ match: patch.match ?? {}, override: { ...entry, origin, builds: [] }, isBlocking: isBad }];
    });
  });
  return { priority, createdAt: createdAt(object), patches, problems };
}
