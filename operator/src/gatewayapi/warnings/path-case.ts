import { isExtAuthzFilter, isNonRefusingScript } from "../../access/index.ts";
import { filterPathsOf, filtersInOrder, formatOrigin, pathChangeOf, type VirtualHost } from "../../core/ir/index.ts";
import { isFilterOf, lua } from "../../filters/index.ts";
import { warningOf } from "../problem.ts";
import { hostWarning, type HostWarning } from "./host-warning.ts";

/**
 * Case-insensitive rules match `/ADMIN`, which a guard that checks for `/admin` may not expect. For an authorization
 * server, we can tell only if a rewrite hides the path's case.
 */
export function* pathCaseWarnings(host: VirtualHost): Generator<HostWarning> {
  for (const route of host.ignoresCase ? host.routes : []) {
    const { kind, value } = route.match.path;
    if (kind === "regex" || !/[a-z]/i.test(value) || route.action.kind !== "forward") continue;
    for (const filter of filterPathsOf(host, route).flatMap(filtersInOrder)) {
      const code = isFilterOf(lua, filter) && !isNonRefusingScript(filter) ? filter.config.inlineCode : "";
      const comparesPath = code.includes(":path") && !/lower|upper/.test(code);
      if (!comparesPath && !(isExtAuthzFilter(filter) && pathChangeOf(route))) continue;
      const message = `paths.case is Insensitive, so ${formatOrigin(route.origin)} also matches ${value.toUpperCase()}, and the ${comparesPath ? "script" : "authorization server"} sees the path as it was sent; make its path comparisons case-insensitive`;
      yield hostWarning(filter.origin ?? route.origin, warningOf("path-case", message));
    }
  }
}
