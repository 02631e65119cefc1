// Validates a kubeconfig as Go reads a struct: null and unknown fields are dropped, and nothing is converted.
import { resolve } from "node:path";
import { isFields } from "../../core/lib/index.ts";

type Path = readonly (string | number)[];

/** A field has an invalid value. The message names the field, never the value, which may be secret. */
export class Misfit extends Error {
  readonly path: Path;

  constructor(path: Path, message: string) {
    const field = path.map((part, index) => (typeof part === "number" ? `[${part}]` : index === 0 ? part : `.${part}`));
    super(`${field.join("") || "it"} ${message}`);
    this.path = path;
  }
}

/** Returns the value or throws `Misfit`. `folder` is the kubeconfig's, against which relative paths are resolved. */
export type Shape<T> = (value: unknown, path: Path, folder: string) => T;

export const text: Shape<string> = (value, path) => {
  if (typeof value === "string" || value === null) return value ?? "";
  throw wrongType(path, "text", value);
};

export const flag: Shape<boolean> = (value, path) => {
  if (typeof value === "boolean") return value;
  throw wrongType(path, "true or false", value);
};

/** A path, which becomes absolute. */
export const file: Shape<string> = (value, path, folder) => {
  const name = text(value, path, folder);
  return name && resolve(folder, name);
};

export const base64: Shape<string> = (value, path, folder) => {
  const data = text(value, path, folder).replaceAll(/[\r\n]/g, "");
  if (data.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(data)) return data;
  throw new Misfit(path, "must be in base64");
};

export const listOf =
  <T>(item: Shape<T>): Shape<readonly T[]> =>
  (value, path, folder) => {
    if (!Array.isArray(value)) throw wrongType(path, "a list", value);
    return value.map((each, index) => item(each, [...path, index], folder));
  };

/** A mapping, with the fields for which `shapeOf` has a shape. */
export const mapOf =
  <T>(shapeOf: (name: string) => Shape<T> | undefined): Shape<Readonly<Record<string, T>>> =>
  (value, path, folder) => {
    const given = value ?? {};
    if (!isFields(given)) throw wrongType(path, "a mapping", value);
    return Object.fromEntries(
      Object.entries(given).flatMap(([name, each]) => {
        const shape = shapeOf(name);
        return shape === undefined || each === null ? [] : [[name, shape(each, [...path, name], folder)]];
      }),
    );
  };

export const struct = <T>(fields: { readonly [Name in keyof T]: Shape<T[Name]> }) => {
  const shapes = new Map<string, Shape<unknown>>(Object.entries(fields));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- each field has passed its shape
  return mapOf((name) => shapes.get(name)) as Shape<Readonly<Partial<T>>>;
};

function wrongType(path: Path, wanted: string, value: unknown): Misfit {
  const type = Array.isArray(value) ? "list" : typeof value === "object" ? "mapping" : typeof value;
  const found = type === "string" ? "text" : `a ${type}`;
  const hint = wanted === "text" && typeof value !== "object" ? ": write it in quotes" : "";
  return new Misfit(path, `must be ${wanted}, not ${found}${hint}`);
}
