// Applies the Helm chart's values, such as `extraEnv`, to the manifests that cdk8s has synthesized. Each adjustment
// (adjustments.ts) is a patch: it names a value, the field that it goes into, and how it is merged.
import { imageIn } from "@gatewright/crd-types/internal";
import { type Adjustment, adjustments } from "./adjustments.ts";
import { isMapping, mergeHelmValues } from "./mappings.ts";

const itemsOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const mappingOf = (value: unknown) => (isMapping(value) ? value : {});
const valueAt = (values: unknown, path: string) => path.split(".").reduce((at, key) => mappingOf(at)[key], values);

/** The JSON of the values that count as not set. */
export const unsetValueJsons = ["null", "false", '""', "{}", "[]"];
export const isSet = (value: unknown): boolean => !unsetValueJsons.includes(JSON.stringify(value ?? null));

/**
 * Returns the entries of `nulls` at whose paths the user's value has a null. They replace the keys that those nulls
 * remove.
 */
const replacementsForNulls = (value: unknown, nulls: unknown): object =>
  Object.fromEntries(
    Object.entries(mappingOf(nulls)).flatMap(([key, inner]) => {
      const userValue = mappingOf(value)[key];
      const replacement = userValue === null ? inner : replacementsForNulls(userValue, inner);
      return JSON.stringify(replacement) === "{}" ? [] : [[key, replacement]];
    }),
  );

const mergeStrategies: Readonly<
  Record<Adjustment["how"], (before: unknown, value: unknown, nulls: unknown) => unknown>
> = {
  merge: (before, value, nulls) =>
    isMapping(value)
      ? mergeHelmValues(
          mergeHelmValues(mappingOf(before), value, "remove"),
          replacementsForNulls(value, nulls),
          "remove",
        )
      : value,
  fill: (before, value) => mergeHelmValues({}, { ...mappingOf(value), ...mappingOf(before) }, "remove"),
  append: (before, value) => [...itemsOf(before), ...itemsOf(value)],
  name: (before, value) => {
    const names = new Set(itemsOf(value).map((item) => valueAt(item, "name")));
    return [...itemsOf(before).filter((item) => !names.has(valueAt(item, "name"))), ...itemsOf(value)];
  },
  registry: (image, registry) => imageIn(String(registry), String(image)),
};

function updateAtPath(at: unknown, [key, ...rest]: readonly string[], change: (before: unknown) => unknown): unknown {
  if (key === undefined) return change(at);
  if (key === "*") return at && itemsOf(at).map((item) => updateAtPath(item, rest, change));
  const changed = updateAtPath(mappingOf(at)[key], rest, change);
  return changed === undefined ? at : { ...mappingOf(at), [key]: changed };
}

export type Manifest = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly spec?: unknown;
};

export function adjust(object: Manifest, values: object): Manifest {
  let adjusted: unknown = object;
  for (const { value, unless = "", objects, field, how, nulls, put = valueAt(values, value) } of adjustments) {
    const applies = isSet(valueAt(values, value)) && !isSet(valueAt(values, unless));
    if (applies && new RegExp(`^${objects}$`).test(`${object.kind}/${object.metadata.name}`))
      adjusted = updateAtPath(adjusted, field.split("."), (before) => mergeStrategies[how](before, put, nulls));
  }
  return { ...object, ...mappingOf(adjusted) };
}

/**
 * Lists the values that are set in an annotation of the operator's Deployment. `npm run deploy` reads it to stop an
 * upgrade that would reset them, since it cannot tell their fields from an administrator's patches.
 */
export function withSetValuesAnnotation(object: Manifest, values: object): Manifest {
  const names = new Set(adjustments.flatMap(({ value }) => (isSet(valueAt(values, value)) ? value.split(".", 1) : [])));
  if (names.size === 0) return object;
  return adjust(object, { deploymentAnnotations: { "gatewright.dev/values": [...names].toSorted().join(",") } });
}
