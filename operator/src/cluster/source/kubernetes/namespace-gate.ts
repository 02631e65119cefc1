import { type Change, storedKinds } from "../../../core/store/index.ts";

/**
 * Buffers the objects of a newly watched namespace, and releases them at once, so that no route precedes its filters.
 * The Namespace object passes with them: until it is there, translation treats the namespace as not watched.
 */
export type NamespaceGate = {
  /** Returns the change, or nothing if it has to wait until its namespace is open. */
  readonly pass: (change: Change) => readonly Change[];
  /** Opens a namespace, and returns the changes that have waited for it. */
  readonly open: (namespace: string) => readonly Change[];
  /**
   * Closes the gate for a namespace, and returns the removal of its Namespace object. Call it after its objects have
   * been reported as gone.
   */
  readonly close: (namespace: string) => readonly Change[];
};

export function createNamespaceGate(): NamespaceGate {
  const openNamespaces = new Set<string>();
  const namespaceObjects = new Map<string, Change>();
  /** Keyed by namespace, then by kind and key. */
  const bufferedChanges = new Map<string, Map<string, Change>>();

  return {
    pass: (change) => {
      const { kind, key, object } = change;
      if (kind === "Namespace") {
        if (object === undefined) namespaceObjects.delete(key);
        else namespaceObjects.set(key, change);
        return openNamespaces.has(key) ? [change] : [];
      }
      const namespace = key.slice(0, key.indexOf("/"));
      if (!storedKinds[kind].namespaced || openNamespaces.has(namespace)) return [change];
      const changes = bufferedChanges.get(namespace) ?? new Map<string, Change>();
      if (object === undefined) changes.delete(`${kind} ${key}`);
      else changes.set(`${kind} ${key}`, change);
      if (changes.size === 0) bufferedChanges.delete(namespace);
      else bufferedChanges.set(namespace, changes);
      return [];
    },
    open: (namespace) => {
      const changes = [
        namespaceObjects.get(namespace) ?? [],
        ...(bufferedChanges.get(namespace)?.values() ?? []),
      ].flat();
      openNamespaces.add(namespace);
      bufferedChanges.delete(namespace);
      return changes;
    },
    close: (namespace) =>
      openNamespaces.delete(namespace) ? [{ kind: "Namespace", key: namespace, object: undefined }] : [],
  };
}
