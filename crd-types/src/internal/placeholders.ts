// Finds and fills the placeholders of Flux, Helm and the CDKs in manifests, such as `${DOMAIN}`. They are also called
// late values: docs/reference/constructs.md#late-values
import { entriesIn } from "./entries.ts";

export type Value = string | number | boolean;
/** Values by the names of their placeholders. */
export type Values = Readonly<Record<string, Value>>;
export type Lookup = (name: string, fallback?: string) => Value | undefined;

const syntaxes = [
  // Flux and the CDKs. Flux writes `$${NAME}` for the text `${NAME}`. The groups are the name, and the default of
  // `${NAME:=default}`. A string function, as in `${NAME,,}`, is part of the name, because its result is another value.
  /(?<!\$)(?:\$|#(?=\{\w*Token\[))\{(\w*Token\[[^\]]{0,500}\]|[A-Za-z_]\w*(?:(?!:[-=])[:^,#%/][^{}]*(?=\}))?)(?::?[-=]([^{}]*))?\}/,
  // Helm. Tables of Lua and the templates of other programs have double braces too.
  /\{\{-?(?=[^{}]*(?:\.(?:Values|Release|Chart)\b|\b(?:include|template) "|\$\w))([^{}]*?)-?\}\}/,
  // What Flux's renderers write for an encrypted value. `${NAME/./-}` turns its dots into dashes.
  /[.-]{2}PLACEHOLDER_(\w+)[.-]{2}/,
];
const placeholder = new RegExp(syntaxes.map(({ source }) => source).join("|"), "g");

const nameOf = ([, variable, , action, key]: readonly (string | undefined)[]): string =>
  variable ?? action?.trim() ?? key ?? "";

/** The CDKs encode a token for a number as a huge negative one. */
const isToken = (value: unknown): value is number => typeof value === "number" && value < -1e280;

/** A placeholder as reports name it. */
export const formatPlaceholder = (name: string): string =>
  /^[.$(]|^\w+ /.test(name) ? `{{ ${name} }}` : `\${${name}}`;

export function placeholdersIn(value: unknown): readonly string[] {
  if (isToken(value)) return [String(value)];
  return typeof value === "string" ? [...value.matchAll(placeholder)].map(nameOf) : [];
}

/** A quick test that spares most objects a walk. */
const mayHavePlaceholder = (value: unknown): boolean => /[$#{]\{|PLACEHOLDER_|e\+\d{3}/.test(JSON.stringify(value));

const isOnlyPlaceholder = (text: string): boolean =>
  placeholdersIn(text).length === 1 && text.replace(placeholder, "") === "";

function fillText(text: string, lookup: Lookup): Value {
  const valueOf = (match: readonly string[]) => lookup(nameOf(match), match[2]) ?? match[0] ?? "";
  const [first] = text.matchAll(placeholder);
  if (first !== undefined && isOnlyPlaceholder(text)) return valueOf(first);
  return text.replace(placeholder, (...match: string[]) => String(valueOf(match)));
}

function fill(value: unknown, lookup: Lookup): unknown {
  if (typeof value === "string") return fillText(value, lookup);
  if (isToken(value)) return lookup(String(value)) ?? value;
  if (Array.isArray(value)) return value.map((item) => fill(item, lookup));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [fillText(key, lookup), fill(inner, lookup)]));
}

/** Replaces the placeholders for which `lookup` has a value. */
export const filled = <Whole>(whole: Whole, lookup: Lookup): Whole =>
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- only the values of placeholders change.
  mayHavePlaceholder(whole) ? (fill(whole, lookup) as Whole) : whole;

export const lookupIn =
  (values: Values): Lookup =>
  (name) =>
    Object.hasOwn(values, name) ? values[name] : undefined;

type Typed = { readonly apiVersion?: unknown; readonly kind?: unknown };

export const isOfGatewayApi = ({ apiVersion }: Typed): boolean =>
  typeof apiVersion === "string" && /gateway|aether|istio/.test(apiVersion);

/** Looks up the values that the user has given, and then the defaults of the placeholders in `object`. */
export const givenOrDefault =
  (given: Values, object?: Typed): Lookup =>
  (name, fallback) => {
    const value = lookupIn(given)(name);
    if (value !== undefined || fallback === undefined || !/^(0|[1-9]\d*|true|false)$/.test(fallback))
      return value ?? fallback;
    // Flux parses the YAML after it has filled it. In other kinds, such a text may as well be meant for a shell.
    return object === undefined || isOfGatewayApi(object) || object.kind === "Service"
      ? JSON.parse(fallback)
      : undefined;
  };

/** A placeholder in a field. `object` is the caller's name for the object. */
export type Use = { readonly name: string; readonly object: string; readonly field: string; readonly isWhole: boolean };

export const usesIn = ({ name: object, object: manifest }: { name: string; object: unknown }): readonly Use[] =>
  (mayHavePlaceholder(manifest) ? entriesIn(manifest) : []).flatMap(({ field, key, value }) =>
    [...placeholdersIn(key), ...placeholdersIn(value)].map((name) => ({
      name,
      object,
      field,
      isWhole: typeof value !== "string" || isOnlyPlaceholder(value),
    })),
  );

/** Whether a Secret or ConfigMap has a placeholder as data. No sample fits a key or a list of users. */
export const hasLateData = (object: Typed): boolean =>
  object.apiVersion === "v1" &&
  usesIn({ name: "", object }).some(
    ({ field, isWhole }) =>
      /^(data|stringData|binaryData)\./.test(field) &&
      (object.kind === "Secret" || (object.kind === "ConfigMap" && isWhole)),
  );
