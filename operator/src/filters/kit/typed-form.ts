// A typed form is a field of an HTTPFilter, such as `jwt` or `rbac`, that replaces raw Envoy config. This file defines
// how one is validated and translated, and maps Envoy's error paths back to its fields.
import type { HTTPFilterSpec, KeyReference, SecretReference } from "@gatewright/crd-types/config/v1";
import type { BackendObjectReference } from "@gatewright/crd-types/gateway/v1";
import type { ExtensionSpec, Provider, WarningRule } from "../../core/ir/index.ts";
import type { Sensitive } from "../../core/lib/index.ts";
import type { ProviderRef } from "./provider.ts";

/** Reads the data that an HTTPFilter refers to. Unavailable data is recorded as a problem, and returned empty. */
export type ValueReader = {
  /**
   * Reads one entry of a Secret or ConfigMap. `field` is the path of the reference in the spec. With `encoding`, it
   * returns the entry's exact bytes in that encoding.
   */
  readonly text: (
    ref: Pick<KeyReference, "kind" | "name" | "namespace" | "key">,
    field: string,
    encoding?: "base64",
  ) => string;
  /** All entries of a Secret, by their names. */
  readonly entries: (ref: SecretReference, field: string) => Readonly<Record<string, string>>;
  /**
   * The keys and endpoints of an identity provider, or a placeholder. `field` is the path of the object with `issuer`.
   */
  readonly provider: (ref: ProviderRef, field: string) => Provider;
  /** Records that an entry cannot be used. Readers that return placeholders lack this method. */
  readonly reject?: (field: string, message: string) => void;
  /** Records that a part of an entry is left out. The message must not quote the entry. */
  readonly warn?: (field: string, message: string) => void;
  /** The operator's `sessionKey` setting, from which OIDC filters derive the keys of their sessions. */
  readonly sessionKey?: Sensitive | undefined;
};

/** A wrong value in a typed form. `field` is its path, relative to the form. */
export type FormProblem = { readonly field: string; readonly message: string };

/** A valid value that will not do what its author intends. `rule` is its name in `check`. */
export type FormWarning = FormProblem & { readonly rule?: WarningRule };

/** A server that a filter calls. */
export type ServerRef = {
  /** The path of the reference, relative to its form. Empty if the form does not name the server. */
  readonly field: string;
  /** A reference to the server, or the server that the administrator has set for all HTTPFilters. */
  readonly ref: BackendObjectReference | "rateLimitService";
  /** Default: `http`. */
  readonly transport?: "http" | "grpc";
  /** Set for a server of error pages, whose responses go to clients. */
  readonly purpose?: "errorPages";
};

export type TypedForm<
  Field extends keyof HTTPFilterSpec,
  Config = object,
  Spec = NonNullable<HTTPFilterSpec[Field]>,
> = {
  readonly field: Field;
  /** Finds a mistake for which neither the schema nor Envoy's rules would give a clear message. */
  readonly problem?: (spec: Spec) => FormProblem | undefined;
  /** Finds what is valid, but will not work. */
  readonly warnings?: (spec: Spec) => readonly FormWarning[];
  /** Builds the configuration: for one of Envoy's filters, its message as JSON. */
  readonly config: (spec: Spec, values: ValueReader) => Config;
  /** The `consumes` of the filter's `ExtensionConfig`. The filter must never pause a request. */
  readonly consumes?: (spec: Spec) => string | undefined;
  readonly servers?: (spec: Spec) => readonly ServerRef[];
  /**
   * Maps paths in Envoy's configuration to the user's fields; the longest prefix wins. `[]` matches any index or key. Other paths map to
   * the whole form.
   */
  readonly fieldMap?: Readonly<Record<string, string>>;
  /**
   * For a list of the form that becomes a map in Envoy's configuration: the names of its entries, in the author's
   * order. They turn a key of the map back into an index.
   */
  readonly names?: (spec: Spec) => readonly string[];
};

const pathStep = /^(?:\.?([A-Za-z@_]+)|\[(\d+|"(?:[^"\\]|\\.)*")\])/;

/**
 * Maps a path in Envoy's configuration to the field that the user wrote. With the field `headerToMetadata` and the
 * `fieldMap` `{ "requestRules[]": "rules[]" }`, `typedConfig.requestRules[1].header` becomes
 * `headerToMetadata.rules[1]`.
 */
function toUserFieldPath(
  path: string,
  field: string,
  fieldMap: Readonly<Record<string, string>> = {},
  names?: readonly string[],
): string {
  const indices: string[] = [];
  let pattern = "";
  let userPath = field;
  let rest = path.replace(/^typedConfig\.?/, "");
  for (let match = pathStep.exec(rest); match !== null; match = pathStep.exec(rest)) {
    const [text, name, index] = match;
    if (index !== undefined) indices.push(index.startsWith('"') ? listIndexOfMapKey(index, names) : index);
    pattern += name === undefined ? "[]" : `${pattern === "" ? "" : "."}${name}`;
    const userField = fieldMap[pattern];
    if (userField !== undefined) {
      let next = 0;
      userPath = `${field}.${userField.replaceAll("[]", () => `[${indices[next++] ?? ""}]`)}`;
    }
    rest = rest.slice(text.length);
  }
  return userPath;
}

function listIndexOfMapKey(key: string, names: readonly string[] = []): string {
  const name: unknown = JSON.parse(key);
  return String(names.findIndex((one) => one === name));
}

/** A typed form together with the values that one HTTPFilter sets in it. */
export type BoundTypedForm = {
  /** The field of the spec. */
  readonly field: string;
  /** The filter that it configures. */
  readonly filter: string;
  readonly problem: () => FormProblem | undefined;
  readonly warnings: () => readonly FormWarning[];
  readonly servers: readonly ServerRef[];
  readonly consumes?: string | undefined;
  readonly specOf: (values: ValueReader) => ExtensionSpec;
  /** Maps a path in Envoy's configuration to the field that the user wrote. */
  readonly authorsPath: (path: string) => string;
};

/** A `TypedForm` of any field. */
export type AnyTypedForm = {
  readonly field: string;
  readonly read: (filter: string, spec: HTTPFilterSpec) => BoundTypedForm | undefined;
};

export const typedForm = <Field extends keyof HTTPFilterSpec, Config>({
  field,
  config,
  problem,
  warnings,
  servers,
  consumes,
  fieldMap,
  names,
}: TypedForm<Field, Config>): AnyTypedForm => ({
  field,
  read: (filter, { [field]: spec }) =>
    spec === undefined || spec === null
      ? undefined
      : {
          field,
          filter,
          problem: () => problem?.(spec),
          warnings: () => warnings?.(spec) ?? [],
          servers: servers?.(spec) ?? [],
          consumes: consumes?.(spec),
          specOf: (values) => ({ filter, typedConfig: config(spec, values) }),
          authorsPath: (path) => toUserFieldPath(path, field, fieldMap, names?.(spec)),
        },
});
