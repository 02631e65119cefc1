import { createRequire } from "node:module";
import { extname } from "node:path";

/** Defined only in the bundle of `@gatewright/check`, which is a single file. */
declare const bundledModules: Readonly<Record<string, () => unknown>> | undefined;

/**
 * Returns a function that loads the module `name` beside the module at `url`, on its first call. Translation is
 * synchronous, so it cannot use `import()`. The bundles of `operator` and `check` must list the module.
 */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- only the caller can name the type of a module that nothing imports.
export function loadOnUse<Module>(name: string, url: string): () => Module {
  const load = () =>
    typeof bundledModules === "object" ? bundledModules[name]?.() : createRequire(url)(`./${name}${extname(url)}`);
  let loaded: Module | undefined;
  return () => (loaded ??= load());
}
