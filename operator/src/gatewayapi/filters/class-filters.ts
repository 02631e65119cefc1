import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { defaultExtensionFilters, extensionFilterNames } from "../../filters/index.ts";
import { describeClass } from "../messages.ts";
import type { Problem } from "../problem.ts";
import type { ClassFilters, ClassView, FilterNeed } from "../views.ts";

/** By Gateway key. */
export const createClassFilters = (graph: Graph, own: Table<Gateway>, classes: Table<ClassView>): Table<ClassFilters> =>
  graph.derive<ClassFilters>("classFilters", {
    keysOf: [own],
    compute: (key) => {
      const className = own.get(key)?.spec.gatewayClassName;
      if (className === undefined) return undefined;
      const { allowed, order } = classes.get(className)?.mesh?.spec?.extensionFilters ?? {};
      return { className, allowed: allowed ?? defaultExtensionFilters, order: order ?? [] };
    },
    equal: deepEqual,
  });

/** Why a filter cannot be used for a Gateway; undefined: it can. */
export function disallowance({ filter, key }: FilterNeed, filters: ClassFilters | undefined): Problem | undefined {
  if (filters === undefined || filters.allowed.includes(filter)) return undefined;
  const choice = extensionFilterNames.filter((name) => filters.allowed.includes(name)).toSorted();
  const options = choice.length > 0 ? `allowed are ${choice.join(", ")}` : "it allows none";
  const message = `HTTPFilter ${key} cannot be used: ${describeClass(filters.className)} does not allow ${filter}; ${options}`;
  return { reason: "NotAllowed", subject: { kind: "HTTPFilter", key, trouble: "not-allowed" }, message };
}
