import type { TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";
import type { ScriptClosure } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { parseScript, refusesClients } from "../../filters/index.ts";

/** Whether an extension is a guard. An unknown phase, from another release, counts as one to be safe. */
export const hasGuardPhase = ({ phase = "UNSPECIFIED" }: TrafficExtensionSpec): boolean =>
  phase !== "STATS" && phase !== "UNSPECIFIED";

/**
 * When a script fails closed although it is not a guard. A client can drive a script to a limit with a large body, and
 * to an error with odd input, and must not bypass the script that way.
 */
export function scriptClosureOf(spec: TrafficExtensionSpec): ScriptClosure | undefined {
  const source = spec.lua?.inlineCode ?? "";
  if (hasGuardPhase(spec) || !/\brespond\b/.test(source)) return undefined;
  return spec.phase !== "STATS" && read(spec).refuses ? "error" : "limit";
}

const read = memoize(({ lua }: TrafficExtensionSpec) => {
  const script = parseScript(lua?.inlineCode ?? "");
  return { refuses: script.kind === "parsed" && refusesClients(script.nodes) };
});
