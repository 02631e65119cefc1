// Reports in a status that Envoy has aborted the object's Lua script at its memory or instruction limit.
import { type Origin, type ScriptLimitViolation, scriptNameOf } from "../core/ir/index.ts";
import { falseCondition } from "./conditions.ts";
import type { TranslationInputs } from "./inputs.ts";
import { formatList } from "./messages.ts";
import type { DesiredCondition } from "./views.ts";

type ScriptOwner = {
  readonly metadata: Partial<Pick<Origin, "namespace" | "name">>;
  readonly spec: { readonly lua?: unknown };
};

const describeLimitViolation = ({ proxy, limit, limits }: ScriptLimitViolation): string =>
  `an Envoy of ${proxy} has stopped the script at ${limit === "memory" ? `${limits.memoryBytes / 2 ** 20} MiB of memory` : `${limits.instructions} instructions`}`;

/** The condition `WithinLimits`, if that happened since the last edit. `effect` says what the request gets. */
export function luaLimitConditions(
  kind: string,
  { metadata: { namespace = "", name = "" }, spec }: ScriptOwner,
  effect: string,
  { stoppedScripts }: TranslationInputs,
): readonly DesiredCondition[] {
  const violations = spec.lua === undefined ? undefined : stoppedScripts?.get(scriptNameOf({ kind, namespace, name }));
  if (violations === undefined) return [];
  const remedy = "fix the script, or raise spec.trafficExtensions.luaLimits in the MeshConfig of the class";
  const message = `${formatList(violations.map(describeLimitViolation), "; ")}; when that happens, ${effect}; ${remedy}`;
  return [falseCondition("WithinLimits", { reason: "LimitExceeded", field: "spec.lua.inlineCode", message })];
}
