// Finds in Envoy's statistics the users' Lua scripts that were aborted at their instruction or memory limit, so that
// their status can report it. On an abort, the sandbox sets the gauge `version_over_instructions` or
// `version_over_memory`. The gauge's value is the script's version (a hash of its text and limits), so editing the
// script clears the reported error.
import {
  defaultScriptLimits,
  filtersOfHost,
  type Listener,
  type Origin,
  type RequestFilter,
  type ScriptLimitOverrides,
  type ScriptLimitViolation,
  scriptNameOf,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { type LimitedScript, lua } from "./index.ts";
import { scriptVersionOf } from "./limits.ts";

/** A user's script that runs with limits in the Envoys of `proxy`, a Gateway or the mesh. */
export type RunningScript = Omit<ScriptLimitViolation, "limit"> & { readonly name: string; readonly source: string };

const scriptUnlessExempt = (
  proxy: string,
  origin: Origin,
  source: string,
  { limits = defaultScriptLimits, isExempt }: ScriptLimitOverrides,
) => (isExempt ? [] : [{ proxy, name: scriptNameOf(origin), source, limits }]);

const isLuaFilter = (filter: RequestFilter): filter is RequestFilter<LimitedScript> => filter.filter === lua.name;

export const limitedScriptsOfHost = (host: VirtualHost): readonly RunningScript[] =>
  filtersOfHost(host)
    .filter(isLuaFilter)
    .flatMap(({ origin, config }) => (origin ? scriptUnlessExempt(host.proxy, origin, config.inlineCode, config) : []));

export const limitedScriptsOfListener = ({ proxy, extensions = [] }: Listener): readonly RunningScript[] =>
  extensions.flatMap(({ origin, code }) =>
    code.kind === "lua" ? scriptUnlessExempt(proxy, origin, code.source, code) : [],
  );

/** The pattern for the `filter` parameter of Envoy's statistics endpoint that selects these gauges. */
export const limitStatsNamePattern = "version_over_";

/**
 * Returns the limits that this version of a script has exceeded. `statsLines` are Envoy's statistics in Prometheus'
 * format. Each result has the gauge's `line`, and the violation as `stop`.
 */
export function findLimitViolations(statsLines: readonly string[], { proxy, name, source, limits }: RunningScript) {
  // For the filters of a route, Envoy puts the script's name into the metric's name.
  const scriptNameVariants = [`script="${name}"`, `_${name.replaceAll(/\W/g, "_")}_${limitStatsNamePattern}`];
  const linesOfThisVersion = statsLines.filter(
    (line) =>
      scriptNameVariants.some((each) => line.includes(each)) && line.endsWith(` ${scriptVersionOf(source, limits)}`),
  );
  return (["instructions", "memory"] as const).flatMap((limit) => {
    const line = linesOfThisVersion.find((each) => each.includes(`${limitStatsNamePattern}${limit}{`));
    return line === undefined ? [] : [{ name, line, stop: { proxy, limit, limits } satisfies ScriptLimitViolation }];
  });
}
