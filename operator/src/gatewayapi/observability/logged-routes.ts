import type { LoggedRoute, MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Store } from "../../core/store/index.ts";
import { type Problem, warningOf } from "../problem.ts";

/** Warns of each route or rule that an access log names, but that does not exist. */
export function unknownLoggedRoutes({ metadata, spec }: MeshConfig, { objects }: Store): readonly Problem[] {
  const { only, exceptRoutes = [] } = spec?.telemetry?.accessLog ?? {};
  function lackOf({ kind, name, namespace = metadata.namespace, sectionName }: LoggedRoute): string | undefined {
    const key = `${namespace}/${name}`;
    const routes = (kind ? [kind] : (["HTTPRoute", "GRPCRoute"] as const)).flatMap(
      (each) => objects[each].get(key) ?? [],
    );
    if (routes.length === 0) return `there is no ${kind ?? "route"} ${key}`;
    const rules = routes.flatMap((route) => route.spec.rules?.map((rule, index) => rule.name ?? String(index)) ?? []);
    return sectionName === undefined || rules.includes(sectionName) ? undefined : `${key} has no rule ${sectionName}`;
  }
  return Object.entries({ "only.routes": only?.routes ?? [], exceptRoutes }).flatMap(([field, routes]) =>
    routes.flatMap((route, index) => {
      const lack = lackOf(route);
      const place = `spec.telemetry.accessLog.${field}[${index}]`;
      return lack === undefined ? [] : warningOf("unknown-logged-route", `has no effect: ${lack}`, place);
    }),
  );
}
