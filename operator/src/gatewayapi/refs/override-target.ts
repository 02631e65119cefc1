import { storedKinds } from "../../core/store/index.ts";
import type { Inputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";
import { grantProblem, type Grants } from "./grants.ts";

type Overrider = { readonly kind: "HTTPFilter" | "EnvoyFilter"; readonly namespace: string };

/** Why routes cannot override the TrafficExtension `key`. An override can switch off a guard, so another namespace needs a grant. */
export function overrideProblem(
  key: string,
  from: Overrider,
  { store, modules }: Inputs,
  grants: Grants,
): Problem | undefined {
  const kind = "TrafficExtension";
  const [namespace = "", name = ""] = key.split("/");
  const forbidden = grantProblem(
    grants,
    { ...from, group: storedKinds[from.kind].group },
    { group: storedKinds[kind].group, kind, namespace, name },
  );
  if (forbidden !== undefined) return forbidden;
  const spec = store.objects[kind].get(key)?.spec;
  if (spec === undefined)
    return {
      reason: "RefNotFound",
      subject: { kind, key, trouble: "missing" },
      message: `${kind} ${key} does not exist`,
    };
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
