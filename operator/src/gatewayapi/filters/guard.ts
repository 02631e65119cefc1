import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { schemas } from "@gatewright/crd-types/schemas";
import { guardFilters } from "../../core/ir/index.ts";
import { filterNameOf } from "./form.ts";

const knownFields = Object.keys(schemas.HTTPFilter.properties?.["spec"]?.properties ?? {});

const packageOfType = /envoy\.extensions\.filters\.http\.(\w+)\./i;

/**
 * Whether an HTTPFilter is meant to refuse or authenticate requests, valid or not. Also looks at the configuration, because the filter's
 * name may be misspelled. A form of another release may be a guard.
 */
export function isMeantToGuard(spec: HTTPFilterSpec, guards: readonly string[] = guardFilters): boolean {
  if (spec.forwardAuth !== undefined || Object.keys(spec).some((field) => !knownFields.includes(field))) return true;
  const type: unknown = spec.typedConfig?.["@type"];
  const filter = filterNameOf(spec) ?? "";
  const configured = packageOfType.exec(typeof type === "string" ? type : "")?.[1] ?? "";
  return [filter.trim(), `envoy.filters.http.${configured}`].some((name) => guards.includes(name.toLowerCase()));
}
