// Decides from its phase and script whether a TrafficExtension fails closed. One that authenticates or authorizes is
// called a guard.
import type { TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";
import type { ScriptFailClosedMode } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { parseScript, seemsToDenyClients } from "../../filters/index.ts";

/** An unknown phase, from another release, counts as a guard's to be safe. */
export const hasGuardPhase = ({ phase = "UNSPECIFIED" }: TrafficExtensionSpec): boolean =>
  phase !== "STATS" && phase !== "UNSPECIFIED";

/**
 * On which failure a script that is not a guard still fails closed. A client can drive a script to a limit with a large
 * body, and to an error with odd input, and must not bypass the script that way.
 */
export function failsClosedOn(spec: TrafficExtensionSpec): ScriptFailClosedMode | undefined {
  const source = spec.lua?.inlineCode ?? "";
  if (hasGuardPhase(spec) || !/\brespond\b/.test(source)) return undefined;
  return spec.phase !== "STATS" && analyzeScript(spec).refuses ? "error" : "limit";
}

const analyzeScript = memoize(({ lua }: TrafficExtensionSpec) => {
  const script = parseScript(lua?.inlineCode ?? "");
  return { refuses: script.kind === "parsed" && seemsToDenyClients(script.nodes) };
});
