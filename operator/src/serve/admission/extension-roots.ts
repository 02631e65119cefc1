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
    /** Only MeshConfigs in `operatorNamespaces`, the namespaces of operators, count. */
    list: (operatorNamespaces: readonly string[]): readonly string[] =>
      operatorNamespaces.flatMap((operatorNamespace) => {
        const roots = [...rootsByConfig].flatMap(([key, root = operatorNamespace]) =>
          key.startsWith(`${operatorNamespace}/`) ? [root] : [],
        );
        return roots.length === 0 ? [operatorNamespace] : roots;
      }),
  };
}
