// Validates an override: per-route configuration that an HTTPFilter or EnvoyFilter gives to the dynamic module of a
// TrafficExtension.
import type { RouteSettings } from "../../modules/index.ts";
import { storedKinds } from "../../core/store/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { missingObject, type Problem } from "../problem.ts";
import { grantProblem, type Grants } from "./grants.ts";

type OverrideSource = { readonly kind: "HTTPFilter" | "EnvoyFilter"; readonly namespace: string };

const kind = "TrafficExtension";

/** An override from another namespace needs a ReferenceGrant, since it can switch off an access check. */
export function overrideGrantProblem(key: string, from: OverrideSource, grants: Grants): Problem | undefined {
  const [namespace = "", name = ""] = key.split("/");
  return grantProblem(
    grants,
    { ...from, group: storedKinds[from.kind].group },
    { group: storedKinds[kind].group, kind, namespace, name },
  );
}

export const isSameOverride = (left: RouteSettings, right: RouteSettings): boolean =>
  left.config === right.config && left.filterName === right.filterName;

/** Why an override has failed its test load in a separate Envoy; undefined if it has not failed. */
export function overrideTestFailure(
  key: string,
  override: RouteSettings,
  { modules }: TranslationInputs,
): Problem | undefined {
  const withheld = [...(modules?.get(key)?.values() ?? [])].flatMap((state) => state.withheld ?? []);
  return withheld.find((each) => each.failure && isSameOverride(each, override))?.failure;
}

/** Why routes cannot override the TrafficExtension `key`. */
export function overrideProblem(
  key: string,
  from: OverrideSource,
  { store, modules }: TranslationInputs,
  grants: Grants,
): Problem | undefined {
  const forbidden = overrideGrantProblem(key, from, grants);
  if (forbidden !== undefined) return forbidden;
  const spec = store.objects[kind].get(key)?.spec;
  if (spec === undefined) return { reason: "RefNotFound", ...missingObject(kind, key) };
  if (spec.dynamicModule === undefined || spec.dynamicModule.type === "NETWORK")
    return { reason: "Invalid", message: `${kind} ${key} has no dynamic module of type HTTP` };
  const states = [...(modules?.get(key)?.values() ?? [])];
  return states.some((state) => (state.kind === "ready" ? state : state.previous)?.acceptsRouteConfig === false)
    ? {
        reason: "Invalid",
        message: `the module of ${kind} ${key} does not export envoy_dynamic_module_on_http_filter_per_route_config_new`,
      }
    : undefined;
}
