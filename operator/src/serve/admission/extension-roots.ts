import type { Change } from "../../core/store/index.ts";

/** Tracks the `spec.rootNamespace` of MeshConfigs. */
export function createExtensionRoots() {
  const stated = new Map<string, string | undefined>();
  return {
    observe: (changes: readonly Change[]): void => {
      for (const { kind, key, object } of changes) {
        if (kind !== "MeshConfig") continue;
        if (object === undefined) stated.delete(key);
        else stated.set(key, object.spec?.rootNamespace);
      }
    },
    /**
     * The namespaces whose TrafficExtensions may use dynamic modules. Only MeshConfigs in `homes`, the namespaces of
     * operators, count.
     */
    list: (homes: readonly string[]): readonly string[] =>
      homes.flatMap((home) => {
        const roots = [...stated].flatMap(([key, root = home]) => (key.startsWith(`${home}/`) ? [root] : []));
        return roots.length === 0 ? [home] : roots;
      }),
  };
}
