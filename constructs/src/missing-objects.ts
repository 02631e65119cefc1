// Decides whether a reference to an object outside of the cdk8s app is intended or a typo, and words the hint.
import type { Finding, ObjectId } from "@gatewright/check";
import type { ApiObject } from "cdk8s";
import { resolutionOf } from "./kubernetes-object.ts";
import { type Manifest, ownerOf, productOf } from "./origins.ts";
import { namespaceOf, type Rendered } from "./rendered.ts";
import type { Use } from "./resolve.ts";
import { type Cluster, clusterNameOf } from "./settings.ts";
import { onceWhileUnchanged } from "./unchanged.ts";

/**
 * The objects that the cluster will have although the app does not define them: those that controllers create for the
 * app's objects and, unless the app is complete, those that its author has declared by `fromName` and the like,
 * or by a construct of another app.
 */
export function existingOf({ root, objects, settings }: Cluster, manifests: readonly Manifest[]): readonly ObjectId[] {
  const { isComplete = false, defaultNamespace = "default" } = settings;
  const products = manifests.flatMap((manifest) => productOf(manifest) ?? []);
  const isIntended = (use: Use) => use.origin?.object !== undefined || likelyMeant(use, objects) === undefined;
  const declared = objects
    .flatMap((object) => resolutionOf(object).uses)
    .filter(({ origin }) => origin !== undefined && origin.object?.node.root !== root)
    .filter((use) => isProduct(use) || (!isComplete && isIntended(use)));
  return [...products, ...declared].map(({ kind, name, namespace = defaultNamespace }) => ({ kind, namespace, name }));
}

const isProduct = ({ origin }: Use): boolean => origin?.isProduct === true;

/** The objects with their positions, by kind and namespace, and by kind and name. */
const indexOf = onceWhileUnchanged((objects: readonly ApiObject[]) => {
  const all = objects.map((object, position) => ({ object, position }));
  return new Map([
    ...Map.groupBy(all, ({ object }) => `${object.kind} in ${object.metadata.namespace}`),
    ...Map.groupBy(all, ({ object }) => `${object.kind} named ${object.name}`),
  ]);
});

/** An object of the app that a reference to a missing one probably means. */
function likelyMeant({ kind, name, namespace, origin }: Use, objects: readonly ApiObject[]): ApiObject | undefined {
  const isMeant = ({ object }: { readonly object: ApiObject }) => {
    // If the author wrote a different namespace explicitly, that namespace is intended.
    if (object.metadata.namespace !== namespace) return object.name === name && origin?.namespace === undefined;
    return object.name !== name && (ownerOf(object).node.id === name || isTypo(name, object.name));
  };
  const keys = [`${kind} in ${namespace}`, ...(origin?.namespace === undefined ? [`${kind} named ${name}`] : [])];
  const found = keys.flatMap((key) => indexOf(objects).get(key)?.find(isMeant) ?? []);
  return found.toSorted((one, other) => one.position - other.position)[0]?.object;
}

/** Whether one name is the other with a letter left out, or with two neighbouring letters swapped. */
function isTypo(one: string, other: string): boolean {
  const [short = "", long = ""] = [one, other].toSorted((left, right) => left.length - right.length);
  let at = 0;
  while (at < short.length && short[at] === long[at]) at++;
  const [first = "", second = "", rest] = [long[at], long[at + 1], long.slice(at + 2)];
  return /[a-z]/.test(first) && [second + rest, second + first + rest].includes(short.slice(at));
}

/** The missing route that the finding reports in an exception, if we know no route of that route's namespace. */
export function routeOfOtherTeam({ name, field, message }: Finding, all: readonly Rendered[]): string | undefined {
  const [, key, namespace] = /Route (([^ /]+)\/\S+) does not exist/.exec(message) ?? [];
  if (key === undefined || !/^spec\.except\[\d+\]\.routes/.test(field)) return undefined;
  const isKnown = all.some(
    (each) => namespaceOf(each) === namespace && (each.name === name || each.object.kind.endsWith("Route")),
  );
  return isKnown ? undefined : `the route ${key}`;
}

/** The reference of the object that this field belongs to. */
export const useAt = (object: ApiObject, field: string): Use | undefined =>
  resolutionOf(object).uses.findLast((each) => `${field}.`.startsWith(`${each.field}.`));

/** Advice for a reference, in this field of the object, to an object that the app does not define. */
export function hintForMissing(
  object: ApiObject,
  field: string,
  { root, objects, settings: { isComplete = false } }: Cluster,
): string | undefined {
  const use = useAt(object, field);
  if (use === undefined) return undefined;
  const meant = use.origin?.object ?? likelyMeant(use, objects);
  if (meant !== undefined) {
    const { path } = ownerOf(meant).node;
    if (meant.node.root !== root) return `${path} is in another app; add that app to the setting \`surroundings\``;
    if (meant.node.scopes.some((each) => each !== root && each.node.scope?.node.tryFindChild(each.node.id) !== each))
      return `${path} was removed from the app`;
    if (!objects.includes(meant)) return `${path} goes only to the cluster ${clusterNameOf(meant)}`;
    const { metadata }: Manifest = meant.toJson();
    const { name } = metadata;
    if (name !== meant.name || metadata.namespace !== meant.metadata.namespace)
      return `a patch renames or moves ${path}, and references do not follow patches; set its metadata instead`;
    const place =
      metadata.namespace === undefined ? "whose chart has no namespace" : `in namespace ${metadata.namespace}`;
    const what = `${path} is the ${use.kind} ${name}, ${place}`;
    return use.origin?.object === undefined ? `${what}; if you mean it, pass the construct` : what;
  }
  const construct = use.kind.replace(/^[A-Z]{3,}(?=[A-Z][a-z])/, (run) => run.charAt(0) + run.slice(1).toLowerCase());
  return isComplete
    ? undefined
    : `if the cluster has it, give ${construct}.fromName("${use.name}") in place of the name`;
}
