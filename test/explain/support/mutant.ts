import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";
import type { explain } from "../../../operator/src/inspect/explain/index.ts";

const sources = new URL("../../../operator/src/", import.meta.url).href;
const folder = `${sources}inspect/explain/`;
const copied = [folder, `${sources}core/replay/`];

/** Loads a copy of `explain` in which one piece of source is replaced. */
export async function loadMutant(file: string, original: string, replacement: string): Promise<typeof explain> {
  const changed = new URL(file, folder);
  const source = readFileSync(changed, "utf8");
  assert.ok(source.includes(original), `${file} no longer contains ${original}`);
  const mark = `?mutant=${randomUUID()}`;
  const hooks = registerHooks({
    resolve: (specifier, context, next) => {
      const resolved = next(specifier, context);
      return copied.some((start) => resolved.url.startsWith(start))
        ? { ...resolved, url: resolved.url.replace(/(\?.*)?$/, mark) }
        : resolved;
    },
    load: (url, context, next) => ({
      ...next(url, context),
      ...(url === changed.href + mark && { source: source.replace(original, () => replacement) }),
    }),
  });
  try {
    const mutant: { readonly explain: typeof explain } = await import(`${folder}explain.ts${mark}`);
    return mutant.explain;
  } finally {
    hooks.deregister();
  }
}
