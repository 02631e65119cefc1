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
  const fullConfig = staticConfig(xds, configuration);
  return showSecrets ? fullConfig : withoutCredentials(withoutSecrets(fullConfig, configuration));
}

function dumpResources(
  xds: XdsTables,
  configuration: ConfigurationKey,
  kind: ResourceType,
  showSecrets: boolean,
): Json {
  const resources = dumpByType(xds, configuration, kind);
  if (kind !== "secret" || !showSecrets) return [...resources];
  const fullConfig = new Map(staticSecrets(staticConfig(xds, configuration)).map((secret) => [secret["name"], secret]));
  return resources.map((resource) => ({ ...resource, ...fullConfig.get(resource["name"]) }));
}

const isObject = (json: Json | undefined): json is JsonObject =>
  typeof json === "object" && json !== null && !Array.isArray(json);

const staticSecrets = (fullConfig: JsonObject): readonly JsonObject[] =>
  asArray(asObject(fullConfig["static_resources"])["secrets"]).filter(isObject);

/**
 * Removes the secrets, with their private keys, and makes the configuration request them over ADS, as a running Gateway
 * does. Placeholders would not do, because Envoy rejects an invalid key.
 */
function withoutSecrets(fullConfig: JsonObject, configuration: ConfigurationKey): JsonObject {
  const { secrets, ...resources } = asObject(fullConfig["static_resources"]);
  if (secrets === undefined) return fullConfig;
  const adsBootstrap = buildBootstrap({
    nodeId: configuration,
    nodeCluster: configuration,
    ads: { path: "/run/gatewright/ads.sock" },
    admin: { path: "/run/gatewright/admin.sock" },
  });
  const { ads_config: adsConfig } = asObject(adsBootstrap["dynamic_resources"]);
  const [ads = {}] = asArray(asObject(adsBootstrap["static_resources"])["clusters"]);
  const clusters = [...asArray(resources["clusters"]), ads];
  return {
    ...(adsBootstrap["node"] === undefined ? {} : { node: adsBootstrap["node"] }),
    ...(adsConfig === undefined ? {} : { dynamic_resources: { ads_config: adsConfig } }),
    ...fullConfig,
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

const withAdsSource = (json: Json): Json =>
  Array.isArray(json) ? json.map(withAdsSource) : isObject(json) ? { ...json, sds_config: adsSource } : json;

function referToSecretsByName(resources: JsonObject): JsonObject {
  const entries = Object.entries(resources).map(([name, value]): [string, Json] => [
    name,
    secretFields.has(name) ? withAdsSource(value) : rewriteSecretRefs(value),
  ]);
  return Object.fromEntries(entries);
}

function rewriteSecretRefs(json: Json): Json {
  if (Array.isArray(json)) return json.map(rewriteSecretRefs);
  return isObject(json) ? referToSecretsByName(json) : json;
}
