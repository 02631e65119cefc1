// Reads from Envoy's statistics which Lua scripts were aborted at their instruction or memory limit. A gauge has the
// version of the script, so an edit ends the report.
import {
  defaultScriptLimits,
  filtersOfHost,
  type Listener,
  type Origin,
  type OwnLimits,
  type RequestFilter,
  scriptNameOf,
  type ScriptStop,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { type LimitedScript, lua } from "./index.ts";
import { scriptVersionOf } from "./limits.ts";

/** A user's script in the configuration `proxy`. */
export type RunningScript = Omit<ScriptStop, "limit"> & { readonly name: string; readonly source: string };

const running = (
  proxy: string,
  origin: Origin,
  source: string,
  { limits = defaultScriptLimits, isExempt }: OwnLimits,
) => (isExempt ? [] : [{ proxy, name: scriptNameOf(origin), source, limits }]);

const isScript = (filter: RequestFilter): filter is RequestFilter<LimitedScript> => filter.filter === lua.name;

export const scriptsOfHost = (host: VirtualHost): readonly RunningScript[] =>
  filtersOfHost(host)
    .filter(isScript)
    .flatMap(({ origin, config }) => (origin ? running(host.proxy, origin, config.inlineCode, config) : []));

export const scriptsOfListener = ({ proxy, extensions = [] }: Listener): readonly RunningScript[] =>
  extensions.flatMap(({ origin, code }) => (code.kind === "lua" ? running(proxy, origin, code.source, code) : []));

/** Selects the statistics that `stopsIn` reads. */
export const stopsFilter = "version_over_";

/** Finds the limits that this version of a script has reached, each with its line of the statistics for Prometheus. */
export function stopsIn(lines: readonly string[], { proxy, name, source, limits }: RunningScript) {
  // For the filters of a route, Envoy puts the script's name into the metric's name.
  const spellings = [`script="${name}"`, `_${name.replaceAll(/\W/g, "_")}_${stopsFilter}`];
  const own = lines.filter(
    (line) => spellings.some((each) => line.includes(each)) && line.endsWith(` ${scriptVersionOf(source, limits)}`),
  );
  return (["instructions", "memory"] as const).flatMap((limit) => {
    const line = own.find((each) => each.includes(`${stopsFilter}${limit}{`));
    return line === undefined ? [] : [{ name, line, stop: { proxy, limit, limits } satisfies ScriptStop }];
  });
}
