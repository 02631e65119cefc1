import type { DescMessage, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { copyOf } from "./copies.ts";
import { type FilterForm, typedForms } from "./generated/filter-forms.ts";
import * as inputs from "./generated/inputs/config/v1.ts";
import { type EnvoyJson, messageJson } from "./message-json.ts";
import { knownOptions, whenAllKnown, whenKnown } from "./options.ts";
import { parsePasted } from "./pasted-filter.ts";
import { toPlain } from "./resolve.ts";

/** What an HttpFilter does: a filter of Envoy with its configuration, or one of our typed forms, such as `jwt`. */
export type FilterConfig = FilterForm;

type Form<Field extends keyof FilterConfig> = NonNullable<inputs.HTTPFilterSpec[Field]>;

type Options = {
  /** @default - the name in the YAML, or derived from the message's package */
  readonly name?: string;
  /** Fields that get their values from Secrets and ConfigMaps. */
  readonly valuesFrom?: Form<"valuesFrom">;
  /** The server that the filter calls, for `ext_authz`, `ext_proc` and `ratelimit`. */
  readonly backendRef?: Form<"backendRef">;
};

const typePrefix = "type.googleapis.com/";

/** Creates a filter from YAML with an `@type`, as in Envoy's documentation. Synthesis checks its fields. */
function of(yaml: string, options?: Options): FilterConfig;
/**
 * Creates a filter from the schema of its per-route configuration, such as `ConfigSchema` of
 * `@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb`,
 * and its fields in the JSON form that Envoy's documentation shows.
 */
function of<Schema extends DescMessage>(
  schema: Schema,
  config: EnvoyJson<MessageShape<Schema>>,
  options?: Options,
): FilterConfig;
/** Creates a filter from the schema of its per-route configuration, and its fields as values of protobuf-es or as YAML. */
function of<Schema extends DescMessage>(
  schema: Schema,
  config: MessageInitShape<Schema> | string,
  options?: Options,
): FilterConfig;
function of(source: DescMessage | string, second?: object | string, third?: Options): FilterConfig {
  return whenKnown(source, (known) =>
    typeof known === "string"
      ? whenKnown(typeof second === "object" ? second : {}, (options) => filterOf(parsePasted(known), options))
      : whenKnown(third, (options) => ofSchema(known, second ?? {}, options)),
  );
}

function ofSchema(schema: DescMessage, given: object | string, options: Options | undefined): FilterConfig {
  const type = { "@type": typePrefix + schema.typeName };
  if (typeof given === "string") {
    const { name, config } = parsePasted(given);
    return filterOf({ name, config: { ...type, ...config } }, options);
  }
  const typedConfig = whenAllKnown<object | string, typeof type>(copyOf(given), (config) => ({
    ...type,
    ...(typeof config === "string" ? parsePasted(config).config : messageJson(schema, config)),
  }));
  return { ...filterOf({ name: undefined, config: type }, options), typedConfig };
}

function filterOf(pasted: ReturnType<typeof parsePasted>, options: Options = {}): FilterConfig {
  const { name, valuesFrom, backendRef } = knownOptions("FilterConfig.of", options, [
    "name",
    "valuesFrom",
    "backendRef",
  ]);
  const type = pasted.config["@type"];
  if (typeof type !== "string")
    throw new TypeError('FilterConfig.of: the YAML has no "@type"; add it, or pass the schema first');
  const inner = type.endsWith(".TypedStruct") ? (pasted.config["type_url"] ?? pasted.config["typeUrl"]) : type;
  return toPlain("FilterConfig.of", inputs.HTTPFilterSpec, {
    filter: name ?? pasted.name ?? nameOf((typeof inner === "string" ? inner : type).replace(typePrefix, "")),
    typedConfig: { ...pasted.config, "@type": type },
    ...(valuesFrom && { valuesFrom }),
    ...(backendRef && { backendRef }),
  });
}

/** Creates the `filter` of an HttpFilter. There is a factory for each typed form, and `of` for Envoy's own filters. */
export const FilterConfig = {
  ...typedForms,
  of,

  /** Copies request headers to metadata, where access logs and other filters find them. */
  headerToMetadata: (...rules: Form<"headerToMetadata">["rules"]): FilterConfig =>
    typedForms.headerToMetadata({ rules }),
} as const;

/**
 * The name of the filter that a message configures: for `envoy.extensions.filters.http.rbac.v3.RBACPerRoute`, it is
 * `envoy.filters.http.rbac`.
 */
const nameOf = (typeName: string): string =>
  typeName.replace(/^envoy\.extensions\.filters\.http\.(\w+)\..*/, "envoy.filters.http.$1");
