import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { guardFilters } from "../../core/ir/index.ts";
import { filterNameOf } from "./form.ts";

const packageOfType = /envoy\.extensions\.filters\.http\.(\w+)\./i;

/**
 * Whether an HTTPFilter is meant to refuse or authenticate requests, valid or not. Also looks at the configuration, because the filter's
 * name may be misspelled.
 */
export function isMeantToGuard(spec: HTTPFilterSpec, guards: readonly string[] = guardFilters): boolean {
  if (spec.forwardAuth !== undefined) return true;
  const type: unknown = spec.typedConfig?.["@type"];
  const filter = filterNameOf(spec) ?? "";
  const configured = packageOfType.exec(typeof type === "string" ? type : "")?.[1] ?? "";
  return [filter.trim(), `envoy.filters.http.${configured}`].some((name) => guards.includes(name.toLowerCase()));
}
