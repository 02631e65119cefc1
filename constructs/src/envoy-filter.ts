import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { create, type DescMessage, type MessageInitShape, toJson } from "@bufbuild/protobuf";
import { unknownFields } from "./message-fields.ts";
import { knownOptions } from "./options.ts";
import { parsePasted } from "./pasted-filter.ts";

/** The content of an HttpFilter: a raw Envoy filter with its configuration, or one of our shorthands, such as `jwt`. */
export type EnvoyFilter = Omit<HTTPFilterSpec, "scope" | "targetRefs">;

type Form<Field extends keyof EnvoyFilter> = NonNullable<HTTPFilterSpec[Field]>;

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
function of(yaml: string, options?: Options): EnvoyFilter;
/**
 * Creates a filter from the schema of its per-route configuration, such as `ConfigSchema` of
 * `@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb`,
 * and its fields as typed values or as YAML.
 */
function of<Schema extends DescMessage>(
  schema: Schema,
  config: MessageInitShape<Schema> | string,
  options?: Options,
): EnvoyFilter;
function of(
  source: DescMessage | string,
  second?: MessageInitShape<DescMessage> | Options | string,
  third?: Options,
): EnvoyFilter {
  if (typeof source === "string") return filterOf(parsePasted(source), typeof second === "object" ? second : {});
  const type = { "@type": typePrefix + source.typeName };
  if (typeof second === "string") {
    const { name, config } = parsePasted(second);
    return filterOf({ name, config: { ...type, ...config } }, third);
  }
  const unknown = unknownFields(source, second);
  if (unknown.length > 0) throw new TypeError(`EnvoyFilter.of: ${source.typeName} has no field ${unknown.join(", ")}`);
  const json = toJson(source, create(source, second));
  const fields = typeof json === "object" && json !== null && !Array.isArray(json) ? json : { value: json };
  return filterOf({ name: undefined, config: { ...type, ...fields } }, third);
}

function filterOf(pasted: ReturnType<typeof parsePasted>, options: Options = {}): EnvoyFilter {
  const { name, valuesFrom, backendRef } = knownOptions("EnvoyFilter.of", options, [
    "name",
    "valuesFrom",
    "backendRef",
  ]);
  const type = pasted.config["@type"];
  if (typeof type !== "string")
    throw new TypeError('EnvoyFilter.of: the YAML has no "@type"; add it, or pass the schema first');
  return {
    filter: name ?? pasted.name ?? nameOf(type.replace(typePrefix, "")),
    typedConfig: { ...pasted.config, "@type": type },
    ...(valuesFrom && { valuesFrom }),
    ...(backendRef && { backendRef }),
  };
}

export const EnvoyFilter = {
  of,

  /** Copies request headers to metadata, where access logs and other filters find them. */
  headerToMetadata: (...rules: Form<"headerToMetadata">["rules"]): EnvoyFilter => ({ headerToMetadata: { rules } }),

  /** Changes headers and query parameters. */
  headerMutation: (headerMutation: Form<"headerMutation">): EnvoyFilter => ({ headerMutation }),

  /** Answers 429 to requests that exceed a rate. */
  localRateLimit: (localRateLimit: Form<"localRateLimit">): EnvoyFilter => ({ localRateLimit }),

  /** Answers 429 to requests that exceed a rate across all Envoys. */
  globalRateLimit: (globalRateLimit: Form<"globalRateLimit">): EnvoyFilter => ({ globalRateLimit }),

  /** Allows or denies requests by client and by request attributes. */
  rbac: (rbac: Form<"rbac">): EnvoyFilter => ({ rbac }),

  /** Requires a user name and a password. */
  basicAuth: (basicAuth: Form<"basicAuth">): EnvoyFilter => ({ basicAuth }),

  /** Requires an API key. */
  apiKeyAuth: (apiKeyAuth: Form<"apiKeyAuth">): EnvoyFilter => ({ apiKeyAuth }),

  /** Requires a JSON Web Token. */
  jwt: (jwt: Form<"jwt">): EnvoyFilter => ({ jwt }),

  /** Makes browsers log in at an OpenID Connect provider. */
  oidc: (oidc: Form<"oidc">): EnvoyFilter => ({ oidc }),

  /** Asks an HTTP server, such as oauth2-proxy, about each request. */
  forwardAuth: (forwardAuth: Form<"forwardAuth">): EnvoyFilter => ({ forwardAuth }),

  /** Adds a header from a Secret, or an OAuth token, to the requests for the backends that the HTTPFilter targets. */
  backendCredential: (backendCredential: Form<"backendCredential">): EnvoyFilter => ({ backendCredential }),

  /** Lets a gRPC server read, change and answer requests and responses. */
  externalProcessor: (externalProcessor: Form<"externalProcessor">): EnvoyFilter => ({ externalProcessor }),

  /** Runs a Lua script. */
  lua: (lua: Form<"lua">): EnvoyFilter => ({ lua }),

  /** Answers 413 to requests whose body is too large. */
  bodyLimit: (bodyLimit: Form<"bodyLimit">): EnvoyFilter => ({ bodyLimit }),

  /** Answers requests with stored responses, after all guards. The headers of a response say whether it is stored. */
  cache: (cache: Form<"cache"> = {}): EnvoyFilter => ({ cache }),

  /** Tells the backend the country and the network of the client, from the databases of the GatewayClass. */
  geoIP: (geoIP: Form<"geoIP">): EnvoyFilter => ({ geoIP }),

  /** Compresses responses. */
  compression: (compression: Form<"compression"> = {}): EnvoyFilter => ({ compression }),

  /** Sends a fixed response, after all guards. It is for rules that have no backend. */
  directResponse: (directResponse: Form<"directResponse">): EnvoyFilter => ({ directResponse }),

  /** Replaces the bodies of error responses with pages from a Service. */
  errorPages: (errorPages: Form<"errorPages">): EnvoyFilter => ({ errorPages }),

  /** Ends a request after this time without data, for example `60s`. */
  idleTimeout: (idleTimeout: Form<"idleTimeout">): EnvoyFilter => ({ idleTimeout }),

  /** Replaces the path using groups of a regular expression. */
  pathRewrite: (pathRewrite: Form<"pathRewrite">): EnvoyFilter => ({ pathRewrite }),
} as const;

/**
 * The name of the filter that a message configures: for `envoy.extensions.filters.http.rbac.v3.RBACPerRoute`, it is
 * `envoy.filters.http.rbac`.
 */
const nameOf = (typeName: string): string =>
  typeName.replace(/^envoy\.extensions\.filters\.http\.(\w+)\..*/, "envoy.filters.http.$1");
