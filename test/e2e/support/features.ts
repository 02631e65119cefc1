// The features that a route, a policy or a filter can have, with random values. They come from the schemas and from the
// examples in docs/reference/filters, so a new one joins by itself.
import { ruleProblems } from "@gatewright/crd-types/rules";
import { applyDefaults, validate } from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import { extensionFilterNames } from "../../../operator/src/filters/index.ts";
import { exampleOf } from "../../docs/filter-pages.ts";
import { parseDocuments } from "../../support/golden.ts";

type Schema = Parameters<typeof validate>[0];
type Fields = Readonly<Record<string, unknown>>;

export type Dice = { readonly chance: (share: number) => boolean; readonly pick: <T>(from: readonly T[]) => T };

export const diceOf = (random: () => number): Dice => ({
  chance: (share) => random() < share,
  pick: <T>(from: readonly T[]) => from[Math.floor(random() * from.length)] as T,
});

export type Feature = {
  readonly name: string;
  /** What gets the fields: a rule, an entry of its `filters`, or the spec of an object of this kind. */
  readonly of: "rule" | "filter" | "HTTPFilter" | "ServicePolicy" | "XBackendTrafficPolicy";
  readonly draw: (dice: Dice) => Fields;
};

export const issuer = "https://issuer.invalid";
export const sessionHeader = "x-session";

const to = (name: string) => ({ name, port: 80 });

/** The Service that speaks the protocol of a filter's server. */
const serverFor = (feature: string) =>
  to(/processor|ext_proc/i.test(feature) ? "processor" : /ratelimit/i.test(feature) ? "limits" : "helper");

/**
 * Values that fit the test's servers and clients, by the path of their field. The first row that matches counts. An
 * empty list leaves the field out. No limit is so low, and no timeout so short, that a busy machine could reach it.
 */
const samples: readonly (readonly [path: RegExp, values: readonly unknown[]])[] = [
  [/\.(?:group|kind|namespace|port|grpc|caFrom|keysURL|claims?|apiKeyClient|principals|signInURL)$/, []],
  [/\.(?:absoluteTimeout|maxKeyAge|refreshInterval|publicPaths|asnHeader)$/, []],
  [/\.(?:tokenFrom|clientIDFrom|filterConfigText)$/, []],
  [/WindowSize$/, ["64Ki", "4Mi"]],
  [/\.add\.name$/, ["x-added"]],
  [/\.remove$/, [["x-removed"]]],
  [/^failover$/, [[to("standby")], [to("standby")], [{ ...to("standby"), host: "standby.test" }]]],
  [/^apiKeyAuth\.keysFrom$/, [{ name: "values" }]],
  [/^apiKeyAuth\.header$/, []],
  [/keysFrom$/, [{ kind: "ConfigMap", name: "keys", key: "keys" }]],
  [/usersFrom$/, [{ name: "users" }]],
  [/From$/, [{ name: "values", key: "key" }]],
  [/^externalAuth\.protocol$/, ["HTTP"]],
  [/issuer$/, [issuer]],
  [/audiences$/, []],
  [/Endpoint$/, [`${issuer}/token`]],
  [
    /inlineCode$/,
    ["function envoy_on_request(h) end", "function envoy_on_response(h) for _ in h:bodyChunks() do end end"],
  ],
  [/^sessionPersistence\.header\.name$/, [sessionHeader]],
  [/^sessionPersistence\.cookie\.path$/, ["/"]],
  [/^retry\.attempts$/, [0, 1, 1, 3]],
  [/^retry\.backoff$/, ["20ms"]],
  [/^retry\.codes$|^errorPages\.statuses$/, [[503]]],
  [/^errorPages\.statusCode$/, [503]],
  [/^healthCheck\.http\.statuses$/, [[200]]],
  [/^healthCheck\.timeout$/, ["5s"]],
  [/interval$|ejectionTime$/, ["1s"]],
  [/status$/, [429]],
  [/^rbac\.action$/, ["DENY"]],
  [/^rbac\.policies\.permissions$/, [[{ pathPrefix: "/admin" }]]],
  [/(?:requests|burst|count|maxConnections)$/i, [1_000]],
  [/^bodyLimit\.maxSize$/, ["1Ki", "4Mi"]],
  [/bufferSize$/, ["4Mi"]],
  [/timeout$|^timeouts\.|threshold$|window$|TTL$|Keepalive$/i, ["60s", "30s"]],
  [/host(?:name)?$/, ["sample.test"]],
  [/path$|prefix(?:Match)?$|replacement$|^pathRewrite/i, ["/sample"]],
  [/contentTypes?$/, ["text/plain", ["text/plain"]]],
];

/** For fields without a sample. */
const usual: Readonly<Record<string, readonly unknown[]>> = {
  string: ["x-sample", "60s", "/sample", "https://sample.test", "192.0.2.0/24"],
  integer: [50, 1],
};

/** Whether the API server would accept the value, by the schema and its CEL rules. */
export function isValid(schema: Schema, value: unknown): boolean {
  const defaulted = applyDefaults(schema, value);
  if (value === undefined || validate(schema, defaulted).length > 0) return false;
  return schema.type !== "object" || ruleProblems(schema, defaulted as Fields).length === 0;
}

/** Undefined if the field is left out, or if no attempt gives a valid value. */
function valueOf(schema: Schema, path: string, dice: Dice): unknown {
  if (path.endsWith("backendRef")) return path.startsWith("jwt.") ? undefined : serverFor(path);
  if (path.endsWith("backendRefs")) return [serverFor(path)];
  const [, sampled] = samples.find(([pattern]) => pattern.test(path)) ?? [];
  const fitting = sampled?.filter((each) => isValid(schema, each)) ?? [];
  if (sampled?.length === 0 || fitting.length > 0) return dice.pick(fitting);
  const { items, type = "string" } = schema;
  if (schema.enum) return dice.pick(schema.enum);
  if (type === "boolean") return dice.chance(0.5);
  if (type in usual) return schema.default ?? usual[type]?.find((each) => isValid(schema, each));
  for (let attempt = 0; attempt < 50; attempt++) {
    const value = items ? [valueOf(items, path, dice) ?? []].flat() : objectOf(schema, path, dice);
    if (isValid(schema, value)) return value;
  }
  return undefined;
}

/** Without these fields, a filter would be invalid, call its server by URL, or give it too little time. */
const wanted =
  /^(?:oidc\.(?:backendRef|clientID)|backendCredential\.oauth2\.backendRef|jwt\.providers\.keysFrom|moduleOverride\.filterConfig|.*\.timeout)$/;

const objectOf = ({ properties = {}, required = [] }: Schema, path: string, dice: Dice): Fields =>
  Object.fromEntries(
    Object.entries(properties)
      .filter(([field]) => required.includes(field) || wanted.test(`${path}.${field}`) || dice.chance(0.4))
      .map(([field, own]) => [field, valueOf(own, `${path}.${field}`, dice)])
      .filter(([, value]) => value !== undefined),
  );

const fieldsOf = ({ properties = {} }: Schema = {}, except: RegExp) =>
  Object.entries(properties).filter(([field]) => !except.test(field));

export const featuresOf = <Of extends string>(of: Of, schema: Schema | undefined, except: RegExp) =>
  fieldsOf(schema, except).map(([name, own]) => ({
    name,
    of,
    draw: (dice: Dice): Fields => ({ [name]: valueOf(own, name, dice) }),
  }));

/** The filters that have no typed form, as their pages show them. */
async function opaqueFilters(): Promise<readonly Feature[]> {
  const features: Feature[] = [];
  for (const name of extensionFilterNames.map((filter) => filter.slice(filter.lastIndexOf(".") + 1)).toSorted()) {
    const [first] = parseDocuments(await exampleOf(name)) as readonly { spec?: Fields }[];
    const { spec } = first ?? {};
    if (spec?.["filter"] !== undefined)
      features.push({
        name,
        of: "HTTPFilter",
        draw: () => ({ ...spec, ...("backendRef" in spec && { backendRef: serverFor(name) }) }),
      });
  }
  return features;
}

export async function allFeatures(): Promise<readonly Feature[]> {
  const specOf = (kind: keyof typeof schemas): Schema | undefined => schemas[kind].properties?.["spec"];
  const rule = specOf("HTTPRoute")?.properties?.["rules"]?.items;
  const filter = rule?.properties?.["filters"]?.items;
  const types = filter?.properties?.["type"]?.enum ?? [];
  return [
    ...featuresOf("rule", rule, /^(?:name|matches|filters|backendRefs)$/),
    ...featuresOf("filter", filter, /^(?:type|extensionRef)$/).map(({ name, of, draw }) => {
      const type = types.find((each) => String(each).toLowerCase() === name.toLowerCase());
      return { name, of, draw: (dice: Dice) => ({ type, ...draw(dice) }) };
    }),
    ...featuresOf("ServicePolicy", specOf("ServicePolicy"), /^targetRefs$/),
    ...featuresOf("XBackendTrafficPolicy", specOf("XBackendTrafficPolicy"), /^targetRefs$/),
    ...featuresOf(
      "HTTPFilter",
      specOf("HTTPFilter"),
      /^(?:target.*|except|scope|filter|typedConfig|valuesFrom|backendRef)$/,
    ),
    ...(await opaqueFilters()),
  ];
}
