import type { HTTPFilterSpec, KeyReference, SecretReference } from "@gatewright/crd-types/config/v1";
import type { ExtensionSpec } from "../../core/ir/index.ts";

/** Reads the data that an HTTPFilter refers to. Unavailable data is recorded as a problem, and returned empty. */
export type ValueReader = {
  /** One entry of an object. `field` is the path of the reference in the spec. */
  readonly text: (ref: Pick<KeyReference, "kind" | "name" | "namespace" | "key">, field: string) => string;
  /** All entries of a Secret, by their names. */
  readonly entries: (ref: SecretReference, field: string) => Readonly<Record<string, string>>;
};

/** A wrong value. `field` is relative to its form. */
export type FormProblem = { readonly field: string; readonly message: string };

/** A typed form of an HTTPFilter: a field of its spec for one purpose. */
export type TypedForm<Field extends keyof HTTPFilterSpec, Spec = NonNullable<HTTPFilterSpec[Field]>> = {
  readonly field: Field;
  /** Finds what neither the schema nor Envoy's rules can explain. */
  readonly problem?: (spec: Spec) => FormProblem | undefined;
  /** Builds Envoy's configuration. */
  readonly config: (spec: Spec, values: ValueReader) => object;
  /**
   * Maps paths in Envoy's configuration to the user's fields; the longest prefix wins. `[]` matches any index or key. Other paths map to
   * the whole form.
   */
  readonly places?: Readonly<Record<string, string>>;
  /** Names of list entries that are keys in Envoy's configuration, in the author's order. */
  readonly names?: (spec: Spec) => readonly string[];
};

const step = /^(?:\.?([A-Za-z@_]+)|\[(\d+|"(?:[^"\\]|\\.)*")\])/;

/** `typedConfig.requestRules[1].header` with `{ "requestRules[]": "rules[]" }` and `headerToMetadata`: `headerToMetadata.rules[1]`. */
export function authorsPath(
  path: string,
  field: string,
  places: Readonly<Record<string, string>> = {},
  names?: readonly string[],
): string {
  const indices: string[] = [];
  let pattern = "";
  let found = field;
  let rest = path.replace(/^typedConfig\.?/, "");
  for (let match = step.exec(rest); match !== null; match = step.exec(rest)) {
    const [text, name, index] = match;
    if (index !== undefined) indices.push(index.startsWith('"') ? indexOf(index, names) : index);
    pattern += name === undefined ? "[]" : `${pattern === "" ? "" : "."}${name}`;
    const place = places[pattern];
    if (place !== undefined) {
      let next = 0;
      found = `${field}.${place.replaceAll("[]", () => `[${indices[next++] ?? ""}]`)}`;
    }
    rest = rest.slice(text.length);
  }
  return found;
}

function indexOf(key: string, names: readonly string[] = []): string {
  const name: unknown = JSON.parse(key);
  return String(names.findIndex((one) => one === name));
}

/** A typed form that an HTTPFilter has. */
export type StatedForm = {
  /** The field of the spec. */
  readonly field: string;
  /** The filter of Envoy that it configures. */
  readonly filter: string;
  readonly problem: FormProblem | undefined;
  readonly specOf: (values: ValueReader) => ExtensionSpec;
  /** Maps a path in Envoy's configuration to the field that the user wrote. */
  readonly authorsPath: (path: string) => string;
};
