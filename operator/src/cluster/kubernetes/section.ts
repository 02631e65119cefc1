import { resolve } from "node:path";
import { isFields } from "../../core/lib/index.ts";
import { textFrom } from "./read-text.ts";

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

/**
 * A mapping in a kubeconfig, read as Go reads a struct: missing and null fields are empty, and nothing is converted.
 */
export class Section {
  readonly #path: Path;
  readonly #fields: Readonly<Record<string, unknown>>;

  constructor(value: unknown, path: Path = []) {
    const fields = value ?? {};
    if (!isFields(fields)) throw wrongType(path, "a mapping", value);
    this.#path = path;
    this.#fields = fields;
  }

  raw(name: string): unknown {
    return this.#fields[name] ?? undefined;
  }

  text(name: string): string {
    return textAt([...this.#path, name], this.raw(name));
  }

  texts(name: string): readonly string[] {
    return this.#list(name).map((item, index) => textAt([...this.#path, name, index], item));
  }

  flag(name: string): boolean {
    const value = this.raw(name) ?? false;
    if (typeof value !== "boolean") throw wrongType([...this.#path, name], "true or false", value);
    return value;
  }

  /** A file path, resolved against `folder`. */
  file(name: string, folder: string): string {
    const path = this.text(name);
    return path === "" ? "" : resolve(folder, path);
  }

  base64(name: string): string {
    const text = this.text(name).replaceAll(/[\r\n]/g, "");
    if (text.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(text))
      throw new Misfit([...this.#path, name], "must be in base64");
    return textFrom(Buffer.from(text, "base64"));
  }

  section<T>(name: string, read: (section: Section) => T): T | undefined {
    const value = this.raw(name);
    return value === undefined ? undefined : read(new Section(value, [...this.#path, name]));
  }

  sections(name: string): readonly Section[] {
    return this.#list(name).map((item, index) => new Section(item, [...this.#path, name, index]));
  }

  /** A list of named entries with unique names; the content of each is in its field `content`. */
  named<T>(list: string, content: string, read: (section: Section) => T): ReadonlyMap<string, T> {
    const found = new Map<string, T>();
    for (const entry of this.sections(list)) {
      const name = entry.text("name");
      if (found.has(name)) throw new Misfit([...entry.#path, "name"], "is duplicated");
      found.set(name, read(new Section(entry.raw(content), [...entry.#path, content])));
    }
    return found;
  }

  /** Calls `read` for the name of each field. */
  each<T>(read: (name: string) => T): Readonly<Record<string, T>> {
    return Object.fromEntries(Object.keys(this.#fields).map((name) => [name, read(name)]));
  }

  #list(name: string): readonly unknown[] {
    const value = this.raw(name) ?? [];
    if (!Array.isArray(value)) throw wrongType([...this.#path, name], "a list", value);
    return value;
  }
}

function textAt(path: Path, value: unknown): string {
  const text = value ?? "";
  if (typeof text !== "string") throw wrongType(path, "text", value);
  return text;
}

function wrongType(path: Path, wanted: string, value: unknown): Misfit {
  const type = Array.isArray(value) ? "list" : typeof value === "object" ? "mapping" : typeof value;
  const found = type === "string" ? "text" : `a ${type}`;
  const hint = wanted === "text" && typeof value !== "object" ? ": write it in quotes" : "";
  return new Misfit(path, `must be ${wanted}, not ${found}${hint}`);
}
