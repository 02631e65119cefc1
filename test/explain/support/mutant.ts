import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import type { explain } from "../../../operator/src/inspect/explain/index.ts";

const folder = new URL("../../../operator/src/inspect/explain/", import.meta.url).href;

/** Loads a copy of `explain` in which one piece of source is replaced. */
export async function loadMutant(file: string, original: string, replacement: string): Promise<typeof explain> {
  const source = readFileSync(new URL(file, folder), "utf8");
  assert.ok(source.includes(original), `${file} no longer contains ${original}`);
  const mark = `?mutant=${randomUUID()}`;
  const hooks = registerHooks({
    resolve: (specifier, context, next) => {
      const resolved = next(specifier, context);
      return resolved.url.startsWith(folder) ? { ...resolved, url: resolved.url.replace(/(\?.*)?$/, mark) } : resolved;
    },
    load: (url, context, next) => ({
      ...next(url, context),
      ...(url === folder + file + mark && { source: source.replace(original, () => replacement) }),
    }),
  });
  try {
    const mutant: { readonly explain: typeof explain } = await import(`${folder}explain.ts${mark}`);
    return mutant.explain;
  } finally {
    hooks.deregister();
  }
}
