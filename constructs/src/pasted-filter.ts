// Parses the YAML of an HTTP filter, as pasted from Envoy's documentation, for `FilterConfig.of`.
import { parse } from "./libraries.ts";

type Fields = Readonly<Record<string, unknown>>;
type Pasted = { readonly name: string | undefined; readonly config: Fields };

const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const fail = (message: string): never => {
  throw new TypeError(`FilterConfig.of: ${message}`);
};

/**
 * Parses the YAML of one filter. It may be the bare configuration, an entry of `http_filters` or
 * `typed_per_filter_config`, or one of these two fields with a single entry.
 */
export function parsePasted(text: string): Pasted {
  try {
    return unwrap(parse(text), undefined);
  } catch (error) {
    if (error instanceof Error && error.name === "YAMLParseError") return fail(error.message);
    throw error;
  }
}

function unwrap(value: unknown, name: string | undefined): Pasted {
  if (Array.isArray(value)) {
    const filters = value.filter((entry) => !isFields(entry) || entry["name"] !== "envoy.filters.http.router");
    return filters.length === 1 ? unwrap(filters[0], name) : fail(`the YAML has ${filters.length} filters; pass one`);
  }
  if (!isFields(value)) return fail("the YAML must be a filter or its configuration");
  const { name: stated, typed_config: snake, typedConfig: config = snake, ...others } = value;
  if (config !== undefined) {
    if (Object.keys(others).length > 0) fail(`an HTTPFilter cannot have ${Object.keys(others).join(", ")}`);
    return unwrap(config, typeof stated === "string" ? stated : name);
  }
  const entries = Object.entries(value);
  if (entries.length > 1 && entries.every(([key]) => key.startsWith("envoy.")))
    return fail(`the YAML has ${entries.length} filters; pass one`);
  const [key = "", inner] = (entries.length === 1 && entries[0]) || [];
  if (key === "http_filters" || key === "typed_per_filter_config") return unwrap(inner, name);
  return key.startsWith("envoy.") ? unwrap(inner, key) : { name, config: value };
}
