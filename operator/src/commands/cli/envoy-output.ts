// Builds the Envoy configuration that `gatewright translate` prints, by default without private keys.
import { type ConfigurationKey, configurationOf, type GatewayKey } from "../../core/ir/index.ts";
import {
  buildBootstrap,
  dumpByType,
  type ResourceType,
  staticConfig,
  withoutCredentials,
  type XdsTables,
} from "../../xds/index.ts";

type JsonObject = ReturnType<typeof buildBootstrap>;
type Json = JsonObject[string];

export type EnvoyOutputOptions = {
  readonly gateway: GatewayKey;
  /** The type of resources to print. If undefined, a whole configuration is printed. */
  readonly kind: ResourceType | undefined;
  readonly showSecrets: boolean;
};

export function renderEnvoyConfig(xds: XdsTables, { gateway, kind, showSecrets }: EnvoyOutputOptions): Json {
  const configuration = configurationOf(gateway);
  if (kind !== undefined) return dumpResources(xds, configuration, kind, showSecrets);
  const whole = staticConfig(xds, configuration);
  return showSecrets ? whole : withoutCredentials(withoutSecrets(whole, configuration));
}

function dumpResources(
  xds: XdsTables,
  configuration: ConfigurationKey,
  kind: ResourceType,
  showSecrets: boolean,
): Json {
  const resources = dumpByType(xds, configuration, kind);
  if (kind !== "secret" || !showSecrets) return [...resources];
  const whole = new Map(staticSecrets(staticConfig(xds, configuration)).map((secret) => [secret["name"], secret]));
  return resources.map((resource) => (isObject(resource) ? { ...resource, ...whole.get(resource["name"]) } : resource));
}

const isObject = (json: Json | undefined): json is JsonObject =>
  typeof json === "object" && json !== null && !Array.isArray(json);

const staticSecrets = (whole: JsonObject): readonly JsonObject[] =>
  asArray(asObject(whole["static_resources"])["secrets"]).filter(isObject);

/**
 * Removes the secrets, with their private keys, and makes the configuration request them over ADS, as a running Gateway
 * does. Placeholders would not do, because Envoy rejects an invalid key.
 */
function withoutSecrets(whole: JsonObject, configuration: ConfigurationKey): JsonObject {
  const { secrets, ...resources } = asObject(whole["static_resources"]);
  if (secrets === undefined) return whole;
  const live = buildBootstrap({
    nodeId: configuration,
    nodeCluster: configuration,
    ads: { path: "/run/gatewright/ads.sock" },
    admin: { path: "/run/gatewright/admin.sock" },
  });
  const { ads_config: adsConfig } = asObject(live["dynamic_resources"]);
  const [ads = {}] = asArray(asObject(live["static_resources"])["clusters"]);
  const clusters = [...asArray(resources["clusters"]), ads];
  return {
    ...(live["node"] === undefined ? {} : { node: live["node"] }),
    ...(adsConfig === undefined ? {} : { dynamic_resources: { ads_config: adsConfig } }),
    ...whole,
    static_resources: { ...referToSecretsByName(resources), clusters },
  };
}

const asObject = (json: Json | undefined): JsonObject => (isObject(json) ? json : {});
const asArray = (json: Json | undefined): readonly Json[] => (Array.isArray(json) ? json : []);

const adsSource: Json = { ads: {}, resource_api_version: "V3", initial_fetch_timeout: "0s" };

/** The fields that name secrets. */
const secretFields = new Set([
  "tls_certificate_sds_secret_configs",
  "validation_context_sds_secret_config",
  "token_secret",
  "hmac_secret",
]);

const overAds = (json: Json): Json =>
  Array.isArray(json) ? json.map(overAds) : isObject(json) ? { ...json, sds_config: adsSource } : json;

function referToSecretsByName(resources: JsonObject): JsonObject {
  const entries = Object.entries(resources).map(([name, value]): [string, Json] => [
    name,
    secretFields.has(name) ? overAds(value) : walk(value),
  ]);
  return Object.fromEntries(entries);
}

function walk(json: Json): Json {
  if (Array.isArray(json)) return json.map(walk);
  return isObject(json) ? referToSecretsByName(json) : json;
}
