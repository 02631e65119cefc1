import type { Change } from "../../core/store/index.ts";

/** Tracks, for the admission webhook, the `spec.rootNamespace` of MeshConfigs: where dynamic modules are allowed. */
export function createExtensionRoots() {
  const rootsByConfig = new Map<string, string | undefined>();
  return {
    observe: (changes: readonly Change[]): void => {
      for (const { kind, key, object } of changes) {
        if (kind !== "MeshConfig") continue;
        if (object === undefined) rootsByConfig.delete(key);
        else rootsByConfig.set(key, object.spec?.rootNamespace);
      }
    },
    /** Only MeshConfigs in `homes`, the namespaces of operators, count. */
    list: (homes: readonly string[]): readonly string[] =>
      homes.flatMap((home) => {
        const roots = [...rootsByConfig].flatMap(([key, root = home]) => (key.startsWith(`${home}/`) ? [root] : []));
        return roots.length === 0 ? [home] : roots;
      }),
  };
}
