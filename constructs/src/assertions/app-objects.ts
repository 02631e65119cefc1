// Maps the objects that `@gatewright/check` names back to the app's constructs.
import type { ObjectId } from "@gatewright/check";
import { kinds } from "@gatewright/crd-types";
import type { ApiObject } from "cdk8s";
import { type Origin, originOf, ownerOf } from "../origins.ts";
import type { Rendered } from "../rendered.ts";
import type { NamedObject } from "../shapes.ts";

export type AppObjects = {
  /** The construct of an object. For one outside of the app, it returns what `fromName` would. */
  readonly find: (id: ObjectId) => NamedObject;
};

export function indexObjects(all: readonly ApiObject[], rendered: readonly Rendered[]): AppObjects {
  const idOf = (kind: string, namespace: string | undefined, name: string) =>
    `${kind} ${namespace ?? "default"}/${name}`;
  // The checks may know an object by another name or namespace than its construct has, such as a placeholder's value.
  const checked = new Map(rendered.map(({ name, object }) => [name, object.metadata]));
  const known = new Map<string, NamedObject>(
    all.map((object) => {
      const { namespace, name } = checked.get(object.node.path) ?? {
        namespace: object.metadata.namespace,
        name: object.name,
      };
      return [idOf(object.kind, namespace, name), ownerOf(object)];
    }),
  );
  const groupOf = (kind: string) => Object.values(kinds).find((each) => each.kind === kind)?.group ?? "";
  return {
    find: ({ kind, namespace, name }) =>
      known.get(idOf(kind, namespace, name)) ?? { apiGroup: groupOf(kind), kind, name, metadata: { namespace } },
  };
}

/** Whether `actual` is the object that a test names. An object outside of the app may be named without its namespace. */
export function isSame(expected: NamedObject, actual: NamedObject | undefined): boolean {
  if (actual === undefined) return false;
  const [one, other] = [originOf(expected), originOf(actual)];
  const anyNamespace = one.object === undefined ? other.namespace : undefined;
  const namespaces = [one.namespace ?? anyNamespace ?? "default", other.namespace ?? "default"];
  return one.kind === other.kind && one.name === other.name && namespaces[0] === namespaces[1];
}

/** Throws if the object is a construct of another app or cluster, and this cluster has its own object of that name. */
export function rejectNamesake(expected: NamedObject, { find }: AppObjects): void {
  const { kind, name, namespace = "default", object } = originOf(expected);
  const own = object && originOf(find({ kind, name, namespace })).object;
  if (!own || own === object) return;
  const place = own.node.root === object?.node.root ? "cluster" : "app";
  throw new TypeError(`expect: ${describeObject(expected)} is a construct of another ${place} than that of Routing.of`);
}

/** Names an object in messages: by its construct's path, or else by its kind and name. */
export function describeObject(object: NamedObject): string {
  const { kind, name, namespace, object: own } = originOf(object);
  return own ? ownerOf(own).node.path : `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

/** Returns a function that gives the `namespace/name` by which the checks know an object. */
export function indexKeys(rendered: readonly Rendered[] = []): (origin: Origin) => string {
  const byPath = new Map<string | undefined, Rendered>(rendered.toReversed().map((each) => [each.name, each]));
  return (origin) => {
    const { namespace = "default", name } = byPath.get(origin.object?.node.path)?.object.metadata ?? origin;
    return `${namespace}/${name}`;
  };
}
