// Reads manifests whose types this project does not have.
import { fieldOf, fieldsOf, isFields, textOf } from "../../../operator/src/core/lib/index.ts";
import type { KubernetesObject } from "../cluster/objects.ts";

/** The values at a path of fields. Lists on the way, and at the end, are flattened. */
export const at = (value: unknown, ...path: readonly string[]): readonly unknown[] =>
  path.reduce<readonly unknown[]>((found, key) => found.flatMap((one) => fieldOf(one, key) ?? []), [value].flat());

export const textsAt = (value: unknown, ...path: readonly string[]): readonly string[] =>
  at(value, ...path).filter((one) => typeof one === "string");

export const textAt = (value: unknown, ...path: readonly string[]): string => textOf(at(value, ...path)[0]);

/** The values of all fields with this name, at any depth. */
export function find(value: unknown, key: string): readonly unknown[] {
  if (Array.isArray(value)) return value.flatMap((one) => find(one, key));
  return Object.entries(fieldsOf(value)).flatMap(([name, one]) => (name === key ? one : find(one, key)));
}

/** A copy in which `change` has replaced each value that is neither a list nor an object. */
export function mapScalars<T>(value: T, change: (scalar: unknown, key: string) => unknown, key = ""): T {
  if (Array.isArray(value)) return value.map((one: unknown) => mapScalars(one, change, key)) as T;
  if (!isFields(value)) return change(value, key) as T;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, mapScalars(one, change, name)])) as T;
}

export const ofKind = (objects: readonly KubernetesObject[], kind: string): readonly KubernetesObject[] =>
  objects.filter((object) => object.kind === kind);

/** As the import's report names an object. */
export const nameOf = ({ kind, metadata }: KubernetesObject): string =>
  `${kind} ${metadata.namespace === undefined ? "" : `${metadata.namespace}/`}${metadata.name}`;

export const decoded = (base64: string): string => Buffer.from(base64, "base64").toString();
