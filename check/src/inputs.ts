import type { NamedObject } from "./api.ts";

/** Makes each object an input of its own, so that findings have its name in place of a file's. */
export const inputsOf = (objects: readonly NamedObject[]) =>
  objects.map(({ name, object }) => ({ name, values: [object] }));
