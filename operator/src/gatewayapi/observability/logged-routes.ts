import type { LoggedRoute, MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Store } from "../../core/store/index.ts";
import { type Problem, warningOf } from "../problem.ts";

/** Warns of each route or rule that `telemetry` names, but that does not exist. */
export function unknownLoggedRoutes({ metadata, spec }: MeshConfig, { objects }: Store): readonly Problem[] {
  const { accessLog, untracedRoutes } = spec?.telemetry ?? {};
  const lists = {
    "accessLog.only.routes": accessLog?.only?.routes,
    "accessLog.exceptRoutes": accessLog?.exceptRoutes,
    untracedRoutes,
  };
  function lackOf({ kind, name, namespace = metadata.namespace, sectionName }: LoggedRoute): string | undefined {
    const key = `${namespace}/${name}`;
    const routes = (kind ? [kind] : (["HTTPRoute", "GRPCRoute"] as const)).flatMap(
      (each) => objects[each].get(key) ?? [],
    );
    if (routes.length === 0) return `there is no ${kind ?? "route"} ${key}`;
    const rules = routes.flatMap((route) => route.spec.rules?.map((rule, index) => rule.name ?? String(index)) ?? []);
    return sectionName === undefined || rules.includes(sectionName) ? undefined : `${key} has no rule ${sectionName}`;
  }
  return Object.entries(lists).flatMap(([field, routes = []]) =>
    routes.flatMap((route, index) => {
      const lack = lackOf(route);
      const place = `spec.telemetry.${field}[${index}]`;
      return lack === undefined ? [] : warningOf("unknown-logged-route", `has no effect: ${lack}`, place);
    }),
  );
}
