import { type ConfigurationKey, type GatewayKey, gatewayOf, nodesConfiguration } from "./configuration.ts";

// Builds and parses the keys of the IR's tables, and the names of xDS resources. `proxy` names a Gateway, or the mesh.
// No Kubernetes name, host or port contains `|`, so it separates the parts.

/** The key of a listener. It includes the transport, because UDP and TCP can use the same port number. */
export const listenerKey = (proxy: ConfigurationKey, port: number, transport: "tcp" | "udp" | "quic" = "tcp"): string =>
  `${proxy}|${port}${transport === "tcp" ? "" : `|${transport}`}`;

/** The key under which a NACK of the listeners' preferred form, with split route tables, is recorded. */
export const preferredListenersKey = (proxy: ConfigurationKey): string => `${proxy}|preferred`;

/** The name in Envoy of a Gateway's listener. `transport` is its protocol in lower case, and `tls` for HTTPS. */
export const listenerName = (transport: string, port: number): string => `${transport}-${port}`;

export const parseListenerKey = (key: string): { readonly proxy: ConfigurationKey } => ({
  proxy: key.slice(0, key.indexOf("|")),
});

/**
 * The key of a route table. HTTP listeners of one port share a route table; each HTTPS listener has its own, chosen by
 * SNI.
 */
export const routeTableKey = (proxy: ConfigurationKey, port: number, httpsListener?: string): string =>
  httpsListener === undefined ? `${proxy}|${port}` : `${proxy}|${port}|${httpsListener}`;

/**
 * The suffixes of a route table's name, which say how its hosts are delivered. They are short, because the name of each
 * virtual host repeats one.
 */
const discoverySuffixes = { inline: "+list", vhds: "+host" } as const;

/**
 * Comes before the suffix if the table's hosts rely on the fast path: HTTP filters that only some filter chains have.
 */
const fastPathSuffix = "+fast";

/**
 * A route table's name in Envoy. Its suffix changes with the discovery mode and with the fast path. So after
 * either change, Envoy warms a new table before it drops the old one.
 */
export const routeTableName = (key: string, discovery: "inline" | "vhds", isFast = false): string =>
  key + (isFast ? fastPathSuffix : "") + discoverySuffixes[discovery];

export const isFastPathTableName = (name: string | undefined): boolean => name?.includes(fastPathSuffix) === true;

export const discoveryModeOf = (name: string): "inline" | "vhds" =>
  name.endsWith(discoverySuffixes.vhds) ? "vhds" : "inline";

const partInfix = "+part-";

export const routeTableKeyOf = (name: string): string =>
  name.replace(/(?:\+fast)?(?:\+few)?\+(?:list|host|part-\w+)$/, "");

/**
 * The name of a part, which is a route table of its own. `sibling` names the whole table, or any of its parts. After a
 * rollback, `+few` makes an operator that knows only 256 parts refuse the requests of one of 16, and not misroute them.
 */
export const routeTablePartName = (sibling: string, key: string): string =>
  routeTableKeyOf(sibling) +
  (isFastPathTableName(sibling) ? fastPathSuffix : "") +
  (key.length === 1 ? "+few" : "") +
  partInfix +
  key;

/** The key of a part, by its name. Undefined for the name of a whole table. */
export const keyOfPart = (name: string): string | undefined => name.split(partInfix)[1];

/** A virtual host's name as a resource (VHDS): `<route table's name>/<host>`, as Envoy requests it. */
export const virtualHostName = (routeTable: string, host: string): string => `${routeTable}/${host}`;

export function virtualHostKeyOf(name: string): string {
  const slash = name.lastIndexOf("/");
  return virtualHostKey(routeTableKeyOf(name.slice(0, slash)), name.slice(slash + 1));
}

export function parseRouteTableKey(key: string): {
  readonly proxy: ConfigurationKey;
  readonly port: number;
  readonly httpsListener?: string;
} {
  const [proxy = "", port = "", httpsListener] = key.split("|");
  return { proxy, port: Number(port), ...(httpsListener !== undefined && { httpsListener }) };
}

/** The Gateway of a route table, by the table's key or name. */
export const gatewayOfTable = (table: string): GatewayKey => gatewayOf(parseRouteTableKey(table).proxy);

export const virtualHostKey = (routeTable: string, host: string): string => `${routeTable}/${host}`;

export function parseVirtualHostKey(key: string): { readonly routeTable: string; readonly host: string } {
  const slash = key.lastIndexOf("/");
  return { routeTable: key.slice(0, slash), host: key.slice(slash + 1) };
}

/**
 * The key for a configuration's use of a shared resource, such as a cluster or a secret: both names, joined by a space.
 */
export const resourceUseKey = (proxy: ConfigurationKey, name: string): string => `${proxy} ${name}`;

export function parseResourceUseKey(key: string): { readonly proxy: ConfigurationKey; readonly name: string } {
  const blank = key.indexOf(" ");
  return { proxy: key.slice(0, blank), name: key.slice(blank + 1) };
}

/**
 * The `node.cluster` with which Envoys connect to an operator. The suffix names the generation of their filter chains
 * and bootstrap. An operator refuses an Envoy of another generation, whose open connections would ignore the guards in
 * its routes. That Envoy keeps its last configuration until its pod is replaced. test/golden/generation.test.ts says
 * when a change needs a new suffix: docs/adr/0038-one-generation-of-envoys.md
 */
export const nodeClusterOf = (key: ConfigurationKey): string =>
  `${key}@${key === nodesConfiguration ? "shared-entries" : "table-lists"}`;

/** The inverse of `nodeClusterOf`, for any generation, so that a status can name the Envoys that are refused. */
export const configurationOfNodeCluster = (nodeCluster: string): ConfigurationKey => nodeCluster.split("@", 1)[0] ?? "";
