// The keys of configurations. A configuration is the xDS that all Envoys of one Gateway, or of the mesh, share.

declare const keyBrand: unique symbol;

/** A Gateway's `namespace/name`. The compiler rejects a `ConfigurationKey` in its place, but accepts a plain string. */
export type GatewayKey = string & { readonly [keyBrand]?: "Gateway" };

/**
 * An Envoy is mapped to its configuration when it connects, so that we need no state for each pair of an Envoy and a
 * resource. The key appears in the names of Envoy's route tables, in `node.cluster` and in stored rejections, so its
 * format must never change: for a Gateway it is `namespace/name`. Only this file reads or writes it.
 */
export type ConfigurationKey = string & { readonly [keyBrand]?: "configuration" };

/**
 * The object whose status reports rejections of the whole configuration. The mesh's configuration has no owner: its
 * rejections concern a Service.
 */
export type ConfigurationOwner = {
  readonly kind: "Gateway" | "Nodes";
  readonly namespace: string;
  readonly name: string;
};

export const configurationKey = ({ namespace, name }: Omit<ConfigurationOwner, "kind">): ConfigurationKey =>
  `${namespace}/${name}`;

/** The configuration of the Envoys that handle requests to Services, one on each node. No Gateway has this key: it has no slash. */
export const nodesConfiguration: ConfigurationKey = "nodes";

export function parseConfigurationKey(key: ConfigurationKey): ConfigurationOwner {
  if (key === nodesConfiguration) return { kind: "Nodes", namespace: "", name: key };
  const slash = key.indexOf("/");
  return { kind: "Gateway", namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** The configuration of a Gateway's Envoys. */
export const configurationOf = (gateway: GatewayKey): ConfigurationKey => {
  const text: string = gateway;
  return text;
};

/** The Gateway that owns the configuration. */
export const gatewayOf = (configuration: ConfigurationKey): GatewayKey => {
  const text: string = configuration;
  return text;
};
