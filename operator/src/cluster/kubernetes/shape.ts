// Parsers for the fields of a kubeconfig. As in Go, null and unknown fields are dropped, and nothing is converted.
import { resolve } from "node:path";
import { isFields } from "../../core/lib/index.ts";

type FieldPath = readonly (string | number)[];

/** A field has an invalid value. The message names the field, never the value, which may be secret. */
export class InvalidFieldError extends Error {
  readonly path: FieldPath;

  constructor(path: FieldPath, message: string) {
    const field = path.map((part, index) => (typeof part === "number" ? `[${part}]` : index === 0 ? part : `.${part}`));
    super(`${field.join("") || "it"} ${message}`);
    this.path = path;
  }
}

/**
 * Returns the value or throws `InvalidFieldError`. `folder` is the kubeconfig's, against which relative paths are
 * resolved.
 */
export type FieldParser<T> = (value: unknown, path: FieldPath, folder: string) => T;

export const text: FieldParser<string> = (value, path) => {
  if (typeof value === "string" || value === null) return value ?? "";
  throw wrongType(path, "text", value);
};

export const flag: FieldParser<boolean> = (value, path) => {
  if (typeof value === "boolean") return value;
  throw wrongType(path, "true or false", value);
};

/** A path, which becomes absolute. */
export const file: FieldParser<string> = (value, path, folder) => {
  const name = text(value, path, folder);
  return name && resolve(folder, name);
};

export const base64: FieldParser<string> = (value, path, folder) => {
  const data = text(value, path, folder).replaceAll(/[\r\n]/g, "");
  if (data.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(data)) return data;
  throw new InvalidFieldError(path, "must be in base64");
};

export const listOf =
  <T>(item: FieldParser<T>): FieldParser<readonly T[]> =>
  (value, path, folder) => {
    if (!Array.isArray(value)) throw wrongType(path, "a list", value);
    return value.map((each, index) => item(each, [...path, index], folder));
  };

/** Returns a parser for a mapping. It keeps the fields for which `parserFor` returns a parser. */
export const mapOf =
  <T>(parserFor: (name: string) => FieldParser<T> | undefined): FieldParser<Readonly<Record<string, T>>> =>
  (value, path, folder) => {
    const mapping = value ?? {};
    if (!isFields(mapping)) throw wrongType(path, "a mapping", value);
    return Object.fromEntries(
      Object.entries(mapping).flatMap(([name, each]) => {
        const parser = parserFor(name);
        return parser === undefined || each === null ? [] : [[name, parser(each, [...path, name], folder)]];
      }),
    );
  };

export const struct = <T>(fields: { readonly [Name in keyof T]: FieldParser<T[Name]> }) => {
  const parsers = new Map<string, FieldParser<unknown>>(Object.entries(fields));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- each field has passed its shape
  return mapOf((name) => parsers.get(name)) as FieldParser<Readonly<Partial<T>>>;
};

function wrongType(path: FieldPath, expected: string, value: unknown): InvalidFieldError {
  const type = Array.isArray(value) ? "list" : typeof value === "object" ? "mapping" : typeof value;
  const found = type === "string" ? "text" : `a ${type}`;
  const hint = expected === "text" && typeof value !== "object" ? ": write it in quotes" : "";
  return new InvalidFieldError(path, `must be ${expected}, not ${found}${hint}`);
}
