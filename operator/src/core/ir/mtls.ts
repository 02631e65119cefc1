// mTLS in the mesh: docs/adr/0107-the-node-of-a-pod-checks-its-callers.md
import type { CapturedPort } from "./capture.ts";
import { nodesConfiguration } from "./configuration.ts";
import { routeTableKey } from "./keys.ts";

/** Callers dial this port of a pod. The pod's node takes the connection. */
export const meshPort = 15_002;

/** In this header the caller's Envoy tells the receiver the address of its client. */
export const clientHeader = "x-gatewright-client";

/** The receiver sets this header on its response if the pod has not seen the request, so that the caller may try another. */
export const unreachedHeader = "x-gatewright-unreached";

export type MeshTrust = {
  readonly trustDomain: string;
  /** In PEM. Undefined: there is no CA, as with files, so no connection succeeds. */
  readonly roots?: string;
};

/** What a receiver does with the traffic of a port. It runs filters only for requests. */
export type Carried = "requests" | "connections";

// SPIFFE IDs. Each is also the name of the secret with its key.

export const accountId = (domain: string, namespace: string, name: string): string =>
  `spiffe://${domain}/ns/${namespace}/sa/${name}`;

/** `key` is `namespace/name`, here and below. */
export const gatewayId = (domain: string, key: string): string =>
  `spiffe://${domain}/ns/${key.replace("/", "/gateway/")}`;

export const serviceId = (domain: string, key: string): string => `spiffe://${domain}/ns/${key.replace("/", "/svc/")}`;

export const nodeId = (domain: string, name: string): string => `spiffe://${domain}/node/${name}`;

export const isServiceId = (id: string): boolean => /^spiffe:\/\/[^/]+\/ns\/[^/]+\/svc\//.test(id);

/** The name of the secret with an Envoy's own key: that of its Gateway or its node. Clusters are the same for all Envoys. */
export const ownKeyName = (domain: string): string => `spiffe://${domain}`;

export const isKeyName = (secret: string): boolean => secret.startsWith("spiffe://");

/** The SNI that selects a port of a Service at the receiver. */
export function serverNameOf({ service, port }: CapturedPort, carries: Carried): string {
  const [namespace, name] = service.split("/");
  return `${carries === "requests" ? "h" : "t"}${port}.${name}.${namespace}.mesh`;
}

/** How a cluster reaches an enrolled port. Its endpoints have `meshPort`. */
export type UpstreamMtls = MeshTrust & {
  readonly serverName: string;
  /** What the receiver must prove. */
  readonly serviceId: string;
  readonly carries: Carried;
};

/** Matches SPIFFE IDs. */
export type CallerMatch = { readonly kind: "exact" | "prefix"; readonly value: string };

/** How a filter chain takes the connections for an enrolled port. */
export type DownstreamMtls = MeshTrust & {
  readonly serviceId: string;
  /** Who completes the handshake. Empty: nobody. */
  readonly callers: readonly CallerMatch[];
};

/** Whose requests a receiver's virtual host serves. */
export type AdmittedCallers = { readonly trustDomain: string; readonly matches: readonly CallerMatch[] };

/** The name in Envoy of the listener that takes connections to `meshPort`. */
export const receiverName = "gatewright.receiver";

export const receiverKey = `${nodesConfiguration}|${meshPort}|${receiverName}`;

/** Its filter chain that closes connections. */
export const closingChain = "closed";

/** The name of the network filter that gives a connection the identity of its pod. */
export const callerFilter = "gatewright.caller";

/** A port of a Service, and a port of pods that it leads to. A named `targetPort` can have several numbers. */
export type ReceivedPort = CapturedPort & { readonly targetPort: number };

/** Also the name of its filter chain. */
export const receivedRouteTable = ({ service, port, targetPort }: ReceivedPort): string =>
  routeTableKey(nodesConfiguration, port, `${targetPort}:${service}`);

/** No other route table has a colon in its key. */
export const isReceivedTable = (key: string): boolean => key.includes(":");

/**
 * A port is enrolled in these steps, and leaves in the reverse order: docs/adr/0108-ports-enrol-in-steps.md
 * - `receiving`: the nodes of its pods take mTLS, and callers still send plain text.
 * - `calling`: callers use mTLS.
 * - `enforced`: nodes refuse plain text, unless the policy allows it.
 */
export const enrolmentSteps = ["receiving", "calling", "enforced"] as const;

export type EnrolmentStep = (typeof enrolmentSteps)[number];

/** An enrolled port, as a key: `namespace/name|port`. */
export const enrolledPortKey = ({ service, port }: CapturedPort): string => `${service}|${port}`;

/** All that only one node knows. Its Envoy gets it, and `gatewright node` reads it from there. */
export type MeshNode = {
  readonly trustDomain: string;
  /** The pods with an address of their own, once for each address, sorted by it. */
  readonly pods: readonly NodePod[];
  /** The step of each enrolled port of the mesh, by `enrolledPortKey`. */
  readonly steps: Readonly<Record<string, EnrolmentStep>>;
  /** The numbers of all ports of pods that refuse plain text, on any node. A pod that the node does not know takes no connection on them. */
  readonly heldPorts: readonly number[];
};

export type NodePod = {
  readonly address: string;
  readonly uid: string;
  /** As in `PodAddress`. */
  readonly incarnation: string;
  /** The SPIFFE ID with which it calls. Undefined: it has no identity. */
  readonly account?: string;
  /** Its ports that belong to enrolled Services. Never empty. */
  readonly ports?: readonly EnrolledPodPort[];
};

export type EnrolledPodPort = ReceivedPort & {
  readonly refusesPlaintext: boolean;
  /** Undefined: the pod is not served under this Service. */
  readonly serverName?: string;
  /** The pod is ready, so it should listen. */
  readonly isReady?: true;
};

/** The keys that a node may have, besides its own. */
export const keysOfNode = ({ trustDomain, pods }: MeshNode): readonly string[] =>
  [
    ...new Set(
      pods.flatMap(({ account, ports = [] }) => [
        ...(account === undefined ? [] : [account]),
        ...ports.flatMap(({ service, serverName }) =>
          serverName === undefined ? [] : serviceId(trustDomain, service),
        ),
      ]),
    ),
  ].toSorted();
