// Random objects of team B. Their fields come from the schemas, so a new field that names a backend, header or path joins by itself.
import { kinds } from "@gatewright/crd-types";
import { applyDefaults, validate } from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import { isStoredKind, storedKinds } from "../../../operator/src/core/store/index.ts";
import { type Manifest, opaque } from "../../support/manifest.ts";
import { certificateHeader, gatewayHeader, jwtSetting, object, routeOf, servicesOfA } from "./two-teams.ts";

type Schema = Parameters<typeof validate>[0];
type Fields = Record<string, unknown>;

const api = "gateway.networking.k8s.io";

const schemaOf = (kind: string): Schema | undefined =>
  Object.entries(schemas).find(([name]) => name === kind)?.[1].properties?.["spec"];

function below(schema: Schema | undefined, ...names: readonly string[]): Schema {
  const found = names.reduce((at, name) => (name === "[]" ? at?.items : at?.properties?.[name]), schema);
  if (found === undefined) throw new Error(`the schema has no ${names.join(".")}`);
  return found;
}

/** Whoever writes a Service can name the addresses of any pod: SECURITY.md. */
const otherKinds = Object.keys(storedKinds).filter(
  (kind) => isStoredKind(kind) && storedKinds[kind].namespaced && schemaOf(kind) && kind !== "Service",
);

/** These would make Envoy or the operator call other hosts, or are no choice of a valid object. */
const unused = /^(?:external(?:Hostname|Name)|wasm|dynamicModule|keysURL|group|kind|filter|typedConfig|valuesFrom)$/;

const headers = [
  gatewayHeader,
  certificateHeader,
  "x-role",
  "x-api-key",
  "x-session",
  "x-script",
  "x-user",
  "x-country",
]
  .flatMap((name) => [name, name, name.replace("-", "_"), name.toUpperCase()])
  .concat("x-copy", "x-copy", "authorization");

const formats = [
  ...["x-api-key", "X-Session", "x-script", "x-copy", "x-none?x-api-key", ":path"].map((name) => `%REQ(${name})%`),
  "%REQUEST_HEADER(x-session)%",
  "%QUERY_PARAM(key)%",
  "%PATH%",
  "%DYNAMIC_METADATA(copy)%",
];

const scripts = [
  `function envoy_on_request(h) pcall(function() h:headers():replace("x-role", "admin") h:headers():replace("${gatewayHeader}", "admin") end) end`,
  `function envoy_on_request(h) h:respond({[":status"] = "200"}, h:headers():get("x-session") or "") end`,
  `function envoy_on_request(h)
     local headers = h:headers()
     for _ in h:bodyChunks() do end
     h:streamInfo():dynamicMetadata():set("copy", "key", headers:get("x-api-key") or "")
   end
   function envoy_on_response(h) h:headers():add("x-copy", (h:streamInfo():dynamicMetadata():get("copy") or {}).key or "") end`,
];

/** mulberry32 */
export function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

export const withHostLabel = (route: Manifest): Manifest => ({
  ...route,
  metadata: { ...route.metadata, labels: { host: route.metadata.name } },
});

/** What B writes for one host. `name` is that of the host and starts those of the objects. */
export function tenantObjects(name: string, port: number, random: () => number): readonly Manifest[] {
  const chance = (share: number) => random() < share;
  const pick = <T>(from: readonly T[]): T => from[Math.floor(random() * from.length)] as T;
  const some = <T>(max: number, make: (index: number) => T | undefined): T[] =>
    Array.from({ length: 1 + Math.floor(random() * max) }, (_, index) => make(index)).filter(
      (each) => each !== undefined,
    );
  const objects: Manifest[] = [];
  const backend = (shareOfA: number) =>
    chance(shareOfA)
      ? { name: pick(Object.keys(servicesOfA)), namespace: "team-a", port: 80 }
      : { name: "own", port: 80 };

  const server = () => (chance(0.25) ? { name: "locked", namespace: "team-a", port: 80 } : backend(0.15));

  /** Texts that fit a field, by its path. */
  function textsFor(path: string): readonly string[] {
    if (path.endsWith("inlineCode")) return scripts;
    if (path.endsWith("issuer")) return ["https://issuer.invalid"];
    if (path.endsWith("clientCIDRs")) return ["127.0.0.0/8", "192.0.2.0/24"];
    if (path.endsWith("except.hostnames")) return [`${name}.test`, "*.test", "a.test"];
    if (path.endsWith("except.path.value")) return ["/", "/0", "/1"];
    if (path.endsWith("countries")) return ["DE", "FR"];
    if (/claims?$/.test(path)) return ["wish"];
    if (/metadata\w+$/.test(path)) return ["copy"];
    if (/(?:host|hostnames?)$/i.test(path)) return ["a.test", "*.test", "b.test"];
    if (/(?:path|prefix|match|pattern|replacement)(?:\.value)?$/i.test(path)) return ["/", "/locked", "/login"];
    if (path.endsWith("value")) return chance(0.5) ? ["admin"] : formats;
    if (/(?:headers?|\.remove|\.(?:set|add))(?:\.name)?$/i.test(path)) return headers;
    return chance(0.5) ? ["30s"] : ["spare", "values", "key", "1h"];
  }

  /** References are whole, so that most resolve. */
  function reference({ properties = {} }: Schema, path: string): Fields | undefined {
    const has = (field: string) => field in properties;
    if (!has("name")) return undefined;
    if (has("port") && !has("sectionName") && has("namespace"))
      return path.endsWith("rules.backendRefs") ? backend(0.9) : server();
    if (/parentRefs?$/.test(path)) return { name: "gw", namespace: "team-a" };
    if (path.endsWith("extensionRef")) return { group: "config.aether.io", kind: "HTTPFilter", name: filter({}) };
    if (/targetRefs?$/.test(path))
      return pick([
        { group: "", kind: "Service", name: pick(["spare", ...Object.keys(servicesOfA)]) },
        { group: api, kind: "HTTPRoute", name },
        { group: api, kind: "Gateway", name: "gw", ...(has("namespace") && { namespace: "team-a" }) },
      ]);
    if (!path.endsWith("From")) return undefined;
    if (has("kind") && chance(0.8)) return { kind: "ConfigMap", name: "keys", key: "keys" };
    return { name: "values", ...(has("key") && { key: "key" }), ...(chance(0.5) && { namespace: "team-a" }) };
  }

  function fieldsOf(schema: Schema, path: string): Fields {
    const { properties = {}, required = [] } = schema;
    const stated = reference(schema, path) ?? {};
    if (Object.keys(stated).length > 0 && !("filters" in properties)) return stated;
    // In a union, a field such as `type` names the one other field that may be set.
    const variantsOf = (field: string) => (properties[field]?.enum ?? []).map((each) => String(each).toLowerCase());
    const tag = Object.keys(properties).find((field) =>
      Object.keys(properties).some((other) => variantsOf(field).includes(other.toLowerCase())),
    );
    const variants = tag === undefined ? [] : (properties[tag]?.enum ?? []);
    const chosen = variants.includes("ExtensionRef") && chance(0.5) ? "ExtensionRef" : pick(variants);
    const entries = Object.entries(properties).flatMap(([field, own]) => {
      if (field in stated) return [];
      if (field === tag) return [[field, chosen]];
      const isVariant = tag !== undefined && variantsOf(tag).includes(field.toLowerCase());
      // Without `backendRef`, Envoy would call an identity provider by its URL. A login needs a `clientID` too.
      const isNeeded = isVariant ? field.toLowerCase() === String(chosen).toLowerCase() : required.includes(field);
      const isWanted =
        ["backendRef", "clientID"].includes(field) || (!isVariant && chance(isTelling(field, own) ? 0.45 : 0.05));
      const value = isNeeded || (isWanted && !unused.test(field)) ? valueOf(own, `${path}.${field}`) : undefined;
      return value === undefined ? [] : [[field, value]];
    });
    return { ...Object.fromEntries(entries), ...stated };
  }

  function candidate(schema: Schema, path: string): unknown {
    if (schema.enum) return pick(schema.enum);
    if (schema.items) return some(Math.min(2, schema.maxItems ?? 2), () => valueOf(below(schema, "[]"), path));
    if (schema.type === "object") return fieldsOf(schema, path);
    if (schema.type === "boolean") return chance(0.5);
    return schema.type === "string" ? pick(textsFor(path)) : pick([1, 80, 404, 1000]);
  }

  /** Undefined if a few attempts give no valid value. */
  function valueOf(schema: Schema, path: string): unknown {
    for (let attempt = 0; attempt < 4; attempt++) {
      const known = objects.length;
      const value = candidate(schema, path);
      if (isValid(schema, value)) return value;
      objects.length = known;
    }
    return undefined;
  }

  function add(kind: string, spec: unknown): string {
    const { apiVersion = "" } = Object.values(kinds).find((each) => each.kind === kind) ?? {};
    const own = `${name}-${objects.length}`;
    if (spec !== undefined && isValid(below(schemaOf(kind)), spec))
      objects.push(object(apiVersion, kind, `team-b/${own}`, { spec }));
    return own;
  }

  /** Envoy's own messages are not in the schemas. */
  function opaqueForm(): object {
    const format = { textFormatSource: { inlineString: pick(formats) } };
    const calling = { backendRef: server() };
    const keyMatcher = { prefix: "x" };
    return pick([
      opaque("header_mutation", "HeaderMutationPerRoute", {
        mutations: { requestMutations: [{ removeOnMatch: { keyMatcher } }] },
      }),
      opaque("header_to_metadata", "Config", {
        requestRules: [
          { header: pick(headers), remove: true, onHeaderPresent: { metadataNamespace: "copy", key: "key" } },
        ],
      }),
      opaque("set_filter_state", "Config", {
        onRequestHeaders: [{ objectKey: "copy", factoryKey: "envoy.string", formatString: format }],
      }),
      { ...calling, ...opaque("ext_authz", "ExtAuthz", { grpcService: {} }) },
      {
        ...calling,
        ...opaque("ext_proc", "ExternalProcessor", {
          processingMode: { requestHeaderMode: "SKIP" },
          responseAttributes: ["request.headers", "request.path"],
        }),
      },
      jwtSetting(pick(headers), "wish"),
      opaque("transform", "TransformConfig", {
        [pick(["requestTransformation", "responseTransformation"])]: {
          headersMutations: [{ append: { header: { key: pick(headers), value: pick(formats) } } }],
          bodyTransformation: { action: "REPLACE", bodyFormat: format },
        },
      }),
    ]);
  }

  function filter(more: object): string {
    const { properties = {} } = below(schemaOf("HTTPFilter"));
    const forms = Object.entries(properties).filter(
      ([field, { type }]) => type === "object" && !/^(?:backendRef|typedConfig)$/.test(field),
    );
    // Most ways to read or forge a header go through this form.
    const [field, schema] = chance(0.35) ? ["headerMutation", below({ properties }, "headerMutation")] : pick(forms);
    const form = chance(0.2) ? undefined : valueOf(schema, field);
    const except = chance(0.2) && valueOf(below({ properties }, "except"), "except");
    return add("HTTPFilter", {
      ...(form === undefined ? opaqueForm() : { [field]: form }),
      ...(except ? { except } : {}),
      ...more,
    });
  }

  /** A has a route with the same name and labels, and the only Gateway. */
  const targetsOfRoute = () =>
    pick([
      { targetRefs: [{ kind: "HTTPRoute", name }] },
      { targetRefs: [{ kind: "HTTPRoute", name, sectionName: "rule-0" }] },
      { targetSelectors: [{ kind: "HTTPRoute", matchLabels: { host: name } }, { kind: "Gateway" }] },
    ]);

  const hostname = `${name}.test`;
  const ofRule = below(schemaOf("HTTPRoute"), "rules", "[]");
  const rules = some(2, (index) => {
    const known = objects.length;
    const rule = {
      name: `rule-${index}`,
      matches: [{ path: { value: `/${index}` } }],
      filters: some(3, () => valueOf(below(ofRule, "filters", "[]"), "rules.filters")),
      backendRefs: some(chance(0.2) ? 2 : 1, () => valueOf(below(ofRule, "backendRefs", "[]"), "rules.backendRefs")),
      ...(chance(0.1) && { sessionPersistence: { type: "Header", header: { name: pick(headers) } } }),
      ...(chance(0.1) && { timeouts: { [pick(["request", "backendRequest"])]: pick(["1ms", "1ms", "30s"]) } }),
      ...(chance(0.15) && { retry: { attempts: pick([0, 1, 3]), codes: [500], backoff: "1ms" } }),
    };
    if (isValid(ofRule, rule)) return rule;
    objects.length = known;
    return { matches: rule.matches, backendRefs: [backend(1)] };
  });
  const parent = chance(0.1) && listenerSet();
  const route = routeOf(`team-b/${name}`, { hostnames: [hostname], rules, ...(parent && { parentRefs: [parent] }) });
  objects.push(withHostLabel(route));
  if (chance(0.3)) filter(targetsOfRoute());
  if (chance(0.15)) {
    const kind = pick(otherKinds);
    if (kind === "HTTPFilter") filter({ targetRefs: [reference({ properties: { name: {} } }, "targetRefs")] });
    else add(kind, valueOf(below(schemaOf(kind)), kind));
  }
  return objects;

  function listenerSet() {
    const listeners = [{ name: "own", port, protocol: "HTTP", hostname }];
    const set = {
      kind: "ListenerSet",
      name: add("ListenerSet", { parentRef: { name: "gw", namespace: "team-a" }, listeners }),
    };
    filter({ targetRefs: [{ group: api, ...set }] });
    return set;
  }
}

const isValid = (schema: Schema, value: unknown): boolean =>
  validate(schema, applyDefaults(schema, value)).length === 0;

const telling = new WeakMap<Schema, boolean>();

/** Whether a field, or one below it, names a backend, a header or a path. */
function isTelling(field: string, schema: Schema): boolean {
  const { items, properties = {} } = schema;
  const isBelow =
    telling.get(schema) ?? Object.entries(items?.properties ?? properties).some(([name, own]) => isTelling(name, own));
  telling.set(schema, isBelow);
  return isBelow || /backend|header|path|Refs$|From$|^(?:set|add|remove|hostnames)$/i.test(field);
}
