// The in-memory store of all watched Kubernetes objects, from which translation reads.
import { deepEqual, type Graph, isFields, type SourceTable } from "../lib/index.ts";
import { type StoredKind, type StoredKinds, storedKinds } from "./kinds.ts";

/** An object was added, changed or removed. */
export type Change =
  | {
      [K in StoredKind]: { readonly kind: K; readonly key: string; readonly object: StoredKinds[K] | undefined };
    }[StoredKind]
  | Removal;

/**
 * A type of its own, since TypeScript matches a value against a union only up to 25 members, and we have more kinds.
 */
type Removal = { readonly kind: StoredKind; readonly key: string; readonly object: undefined };

/** All objects, by kind and key (`namespace/name`, or `name` for cluster-scoped ones). Objects are never mutated. */
export type Store = {
  readonly objects: { readonly [K in StoredKind]: SourceTable<StoredKinds[K]> };
  readonly apply: (changes: Iterable<Change>) => void;
};

export function createStore(graph: Graph): Store {
  const createSourceTable = <K extends StoredKind>(kind: K): SourceTable<StoredKinds[K]> =>
    graph.source<StoredKinds[K]>(kind, Object.is, { isMoot: kind === "Pod" ? deepEqual : isSameToTranslation });
  const objects = Object.fromEntries(
    (Object.keys(storedKinds) as StoredKind[]).map((kind) => [kind, createSourceTable(kind)]),
  ) as unknown as Store["objects"];

  function put<K extends StoredKind>(kind: K, key: string, object: StoredKinds[K] | undefined): void {
    objects[kind].set(key, object);
  }

  return {
    objects,
    apply: (changes) => {
      for (const { kind, key, object } of changes) put(kind, key, object);
    },
  };
}

export const changeOf = ({ objects }: Store, kind: StoredKind, key: string): Change =>
  ({ kind, key, object: objects[kind].get(key) }) as Change;

/** Returns a function that takes the changes since its last call. */
export function watchChanges(store: Store): () => readonly Change[] {
  const watches = (Object.keys(storedKinds) as StoredKind[]).map((kind) => ({
    kind,
    changed: store.objects[kind].watch(),
  }));
  return () => watches.flatMap(({ kind, changed }) => [...changed.take()].map((key) => changeOf(store, kind, key)));
}

type VersionedObject = { readonly metadata: { readonly resourceVersion?: string }; readonly status?: unknown };

/**
 * Whether two versions of an object are the same to translation. From a status, translation reads only which
 * controllers have entries, and whether a ServiceImport has slices. So our own writes of statuses cause no
 * recomputation.
 */
const isSameToTranslation = (left: VersionedObject, right: VersionedObject): boolean =>
  deepEqual(translatedPartOf(left), translatedPartOf(right));

const translatedPartOf = ({ status, metadata, ...others }: VersionedObject) => ({
  ...others,
  metadata: { ...metadata, resourceVersion: undefined },
  parents: entriesWithoutConditions(status, "parents"),
  ancestors: entriesWithoutConditions(status, "ancestors"),
  slices: isFields(status) ? status["endpointSliceObjects"] : undefined,
});

function entriesWithoutConditions(status: unknown, field: "parents" | "ancestors"): readonly unknown[] {
  const list = isFields(status) ? status[field] : undefined;
  return Array.isArray(list)
    ? list.map((entry) => (isFields(entry) ? { ...entry, conditions: undefined } : entry))
    : [];
}

/**
 * The key of an object that exists. Unlike `objectKey` it escapes nothing, so no reference can name an object that we
 * make up with a `:` in its name, such as a default route of the mesh.
 */
export const storeKeyOf = ({
  metadata,
}: {
  readonly metadata: { readonly namespace?: string; readonly name?: string };
}): string =>
  metadata.namespace === undefined ? (metadata.name ?? "") : `${metadata.namespace}/${metadata.name ?? ""}`;
