import { nodesConfiguration } from "./configuration.ts";
import { parseRouteTableKey, routeTableKey } from "./keys.ts";

/** Connections that nodes capture on their way to a port of a Service. */
export type CapturedConnections = {
  /** Of the Service, beside the one of `Listener.bind`: that of the other IP family. */
  readonly furtherAddresses: readonly string[];
  /** Namespaces whose pods have a `consumerChain`. Each node gets the addresses of its own pods apart from the IR. */
  readonly consumers: readonly string[];
  /** The name of the filter chain of all other clients. Undefined: their connections are not captured. */
  readonly others?: string;
  /** Filters apply to all clients, so connections that bypass Envoy may send no further request. */
  readonly isFiltered?: true;
  /** What happens to connections while Envoy is not running: they go to the Service directly, or they are refused. */
  readonly failureMode: "open" | "closed";
};

/** An IP address of a pod on some node. */
export type PodAddress = {
  readonly address: string;
  readonly namespace: string;
  /** Changes whenever the address may have moved to another network interface. */
  readonly incarnation: string;
};

/** The name of the filter chain for the pods of a namespace with consumer routes. */
export const consumerChain = (namespace: string): string => `clients of ${namespace}`;

export const consumerOf = (chain: string): string | undefined => /^clients of (.*)/.exec(chain)?.[1];

/**
 * The name of the default action of a listener's matcher that tells the node `isFiltered`. Envoy updates a matcher in place, but drains a
 * listener whose metadata change.
 */
export const filteredAction = "filtered";

/** The cluster that sends connections to where they were going. It is part of what a node's Envoy starts with. */
export const originalDestination = "original-destination";

/**
 * Connections that bypass routes, since they are older than those, are closed once they have been idle for this time: whether a request is on
 * its way cannot be seen, but after this time without a byte there is hardly one. Those that are never idle are closed after `patienceMs`.
 */
export const bypassing = { idleMs: 5_000, patienceMs: 60_000 } as const;

/** The filter chain that sends connections there. */
export const passedOnChain = "passed on";

/** Where a listener's metadata say what a node has to know of it. */
export const capturedMetadata = "gatewright.node";

export type CapturedPort = {
  /** `namespace/name`. */
  readonly service: string;
  readonly port: number;
};

export const capturedListenerKey = ({ service, port }: CapturedPort): string =>
  `${nodesConfiguration}|${port}|${service}`;

/** The routes for requests to a port of a Service: those of the Service's namespace, or of another one for its own clients. */
export const capturedRouteTable = ({ service, port }: CapturedPort, clientNamespace?: string): string =>
  routeTableKey(nodesConfiguration, port, clientNamespace === undefined ? service : `${service}@${clientNamespace}`);

/** The port of a `capturedRouteTable`, with the namespace of its clients if it is a consumer's. */
export function parseCapturedRouteTable(key: string): CapturedPort & { readonly client: string | undefined } {
  const { port, httpsListener = "" } = parseRouteTableKey(key);
  const [service = "", client] = httpsListener.split("@");
  return { service, port, client };
}

/** The port whose producer routes a table holds. Undefined for the tables of consumers and Gateways. */
export function producerPortOf(routeTable: string): CapturedPort | undefined {
  if (!routeTable.startsWith(`${nodesConfiguration}|`)) return undefined;
  const { client, ...port } = parseCapturedRouteTable(routeTable);
  return client === undefined ? port : undefined;
}
