import type { NamedObject } from "./api.ts";

/** Wraps each object as an input file of `gatewright check`, so that findings have its name in place of a file's. */
export const inputsOf = (objects: readonly NamedObject[]) =>
  objects.map(({ name, object }) => ({ name, values: [object] }));
