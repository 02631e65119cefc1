// Makes cdk8s write a guard before its targets. kubectl applies a file from top to bottom, and a target is unprotected
// until its filter exists.
import { ApiObject, type Chart } from "cdk8s";
import type { IConstruct } from "constructs";
import { listAt, textAt, valueAt } from "./json.ts";
import type { Resolution } from "./resolve.ts";
import { objectsIn } from "./settings.ts";
import { oncePerSynthesis } from "./synthesis.ts";

/** The fields of an HTTPFilter whose filters refuse no request. They keep their place. */
const harmless = [
  "backendCredential",
  "cache",
  "compression",
  "errorPages",
  "headerToMetadata",
  "idleTimeout",
  "moduleOverride",
  "pathRewrite",
];

export const mayGuard = (spec: unknown): boolean => harmless.every((form) => valueAt(spec, form) === undefined);

/** The objects of a chart itself, by `kind` and by `kind name`. */
const indexOf = oncePerSynthesis((chart: Chart) => {
  const own = objectsIn(chart).filter((object) => object.chart === chart);
  return new Map([...Map.groupBy(own, ({ kind }) => kind), ...Map.groupBy(own, ({ kind, name }) => `${kind} ${name}`)]);
});

/**
 * Makes the objects in the filter's chart depend on the filter, if they would otherwise serve requests that it must
 * guard. Other charts are left alone, since a dependency between charts renames all files of the app.
 */
export function writeBeforeTargets(filter: ApiObject, { value: spec, uses }: Resolution): void {
  const targets = uses.filter(({ field }) => field.startsWith("spec.targetRefs"));
  const selected = listAt(spec, "targetSelectors").map((selector) => textAt(selector, "kind"));
  // A TrafficExtension without targets applies to all Gateways of its namespace.
  if (filter.kind === "TrafficExtension" && targets.length === 0) selected.push("Gateway");
  if (targets.length + selected.length === 0 || !mayGuard(spec)) return;
  // A Gateway or a Service may exist already, so the routes that lead through it wait too.
  const guardsAnyRoute = [...selected, ...targets.map(({ kind }) => kind)].some((kind) => !kind?.endsWith("Route"));
  const guarded = [
    ...selected,
    ...targets.map(({ kind, name }) => `${kind} ${name}`),
    ...(guardsAnyRoute ? ["HTTPRoute", "GRPCRoute"] : []),
  ];
  const [index, earlier] = [indexOf(filter.chart), predecessorsOf(filter)];
  for (const object of guarded.flatMap((key) => index.get(key ?? "") ?? []))
    if (!earlier.has(object)) object.addDependency(filter);
}

/** The objects that the app orders before this one. Making them depend on it would create a cycle. */
function predecessorsOf(object: ApiObject): ReadonlySet<IConstruct> {
  const found = new Set<IConstruct>([object]);
  for (const { node } of found)
    for (const dependency of node.scopes.flatMap((scope) => scope.node.dependencies))
      for (const each of dependency.node.findAll())
        if (ApiObject.isApiObject(each) && each.chart === object.chart) found.add(each);
  return found;
}
