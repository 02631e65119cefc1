// The IR of mTLS in the mesh. The receiver is the Envoy on the called pod's node, which terminates mTLS. An enrolled
// port is a Service port that uses mTLS. See operator/src/mesh/README.md
import type { CapturedPort } from "./capture.ts";
import { nodesConfiguration } from "./configuration.ts";
import { routeTableKey } from "./keys.ts";

/** Callers dial this port of a pod. The pod's node intercepts the connection. */
export const meshPort = 15_002;

/** In this header the caller's Envoy tells the receiver the address of its client. */
export const meshClientAddressHeader = "x-gatewright-client";

/**
 * The receiver sets this header on its response if the pod has not seen the request, so that the caller may try another
 * pod.
 */
export const podUnreachedHeader = "x-gatewright-unreached";

export type MeshTrust = {
  readonly trustDomain: string;
  /**
   * The trusted roots, in PEM. Undefined if there is no CA, as when objects come from files; then no connection
   * succeeds.
   */
  readonly roots?: string;
};

/**
 * Whether a receiver handles a port's traffic as HTTP requests or as TCP connections. It runs filters only for
 * requests.
 */
export type MtlsPayload = "requests" | "connections";

// The SPIFFE ID of a ServiceAccount. Each ID is also the name of the SDS secret with its key.

export const serviceAccountSpiffeId = (domain: string, namespace: string, name: string): string =>
  `spiffe://${domain}/ns/${namespace}/sa/${name}`;

/** The SPIFFE ID of a Gateway. `key` is `namespace/name`, here and below. */
export const gatewaySpiffeId = (domain: string, key: string): string =>
  `spiffe://${domain}/ns/${key.replace("/", "/gateway/")}`;

export const serviceId = (domain: string, key: string): string => `spiffe://${domain}/ns/${key.replace("/", "/svc/")}`;

export const nodeSpiffeId = (domain: string, name: string): string => `spiffe://${domain}/node/${name}`;

/** The secret with the key of an Envoy's Gateway or node. All Envoys use one name, since they share clusters. */
export const ownIdentitySecretName = (domain: string): string => `spiffe://${domain}`;

export const isIdentitySecretName = (secret: string): boolean => secret.startsWith("spiffe://");

/** The SNI that selects a port of a Service at the receiver. */
export function serverNameOf({ service, port }: CapturedPort, carries: MtlsPayload): string {
  const [namespace, name] = service.split("/");
  return `${carries === "requests" ? "h" : "t"}${port}.${name}.${namespace}.mesh`;
}

/** How a cluster reaches a port with mTLS. Its endpoints have `meshPort`. */
export type UpstreamMtls = MeshTrust & {
  readonly serverName: string;
  /** The SPIFFE ID that the receiver's certificate must have. */
  readonly serviceId: string;
  readonly carries: MtlsPayload;
};

/** Matches SPIFFE IDs. */
export type CallerMatch = { readonly kind: "exact" | "prefix"; readonly value: string };

/** How a filter chain accepts the connections for a port with mTLS. */
export type DownstreamMtls = MeshTrust & {
  readonly serviceId: string;
  /** The callers that may complete the handshake. If empty, nobody may. */
  readonly callers: readonly CallerMatch[];
};

/** The callers whose requests a receiver's virtual host serves. */
export type AdmittedCallers = {
  readonly trustDomain: string;
  readonly matches: readonly CallerMatch[];
  /**
   * The host refuses all requests to the pods with these addresses, since its Service conflicts with another Service on
   * those pods.
   */
  readonly unservedPods?: readonly string[];
};

/** The name in Envoy of the listener that takes connections to `meshPort`. */
export const receiverListenerName = "gatewright.receiver";

export const receiverListenerKey = `${nodesConfiguration}|${meshPort}|${receiverListenerName}`;

/** The name of the receiver's filter chain that closes every connection. */
export const rejectingChainName = "closed";

/** The name of the network filter that gives a connection the identity of its pod. */
export const callerIdentityFilterName = "gatewright.caller";

/** A port of a Service, with one port number of its pods. A named `targetPort` can have another number in each pod. */
export type ReceivedPort = CapturedPort & { readonly targetPort: number };

/** The key of a received port's route table, which is also the name of its filter chain. */
export const receiverRouteTableKey = ({ service, port, targetPort }: ReceivedPort): string =>
  routeTableKey(nodesConfiguration, port, `${targetPort}:${service}`);

/** Whether a route table is a receiver's. No other has a colon in its key. */
export const isReceiverRouteTable = (key: string): boolean => key.includes(":");

/**
 * A port switches to mTLS in these steps, and switches back in the reverse order: serve/reconcile/enrolment-steps.ts
 * - `receiving`: the nodes of its pods accept mTLS, and callers still send plain text.
 * - `calling`: callers use mTLS.
 * - `enforced`: nodes refuse plain text, unless the policy allows it.
 */
export const enrolmentSteps = ["receiving", "calling", "enforced"] as const;

export type EnrolmentStep = (typeof enrolmentSteps)[number];

/** The key of a port with mTLS: `namespace/name|port`. */
export const enrolledPortKey = ({ service, port }: CapturedPort): string => `${service}|${port}`;

/**
 * The data for mTLS that differs from node to node. The node's Envoy gets it, and `gatewright node` reads it from that
 * Envoy.
 */
export type MeshNode = {
  readonly trustDomain: string;
  /** The node's pods that have an address of their own. There is one entry for each address, sorted by address. */
  readonly pods: readonly NodePod[];
  /** For each Service port that uses mTLS, how far its rollout has got. The key is `enrolledPortKey`. */
  readonly steps: Readonly<Record<string, EnrolmentStep>>;
  /**
   * The port numbers on which any pod of the cluster refuses plain text. A new pod that the node does not know yet
   * might be such a pod, so the node holds back connections to it on these ports.
   */
  readonly heldPorts: readonly number[];
};

export type NodePod = {
  readonly address: string;
  readonly uid: string;
  /** Distinguishes the pods that have had this address, as in `PodAddress`. */
  readonly incarnation: string;
  /** The SPIFFE ID with which the pod calls. Undefined if it has no identity. */
  readonly account?: string;
  /** The pod's ports that belong to Services with mTLS. Never empty. */
  readonly ports?: readonly EnrolledPodPort[];
};

export type EnrolledPodPort = ReceivedPort & {
  readonly refusesPlaintext: boolean;
  /**
   * The SNI that selects this port. Undefined if the receiver does not serve this pod for this Service, as when the pod
   * has no identity.
   */
  readonly serverName?: string;
  /** Set if the pod is ready and not terminating, so we expect it to accept connections. */
  readonly isReady?: true;
};

/** The SPIFFE IDs whose keys a node may have, besides its own: those of its pods' ServiceAccounts and Services. */
export const spiffeIdsAllowedOnNode = ({ trustDomain, pods }: MeshNode): readonly string[] =>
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
