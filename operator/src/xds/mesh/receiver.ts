// Configures the receiver: the Envoy on a called pod's node, which terminates the mesh's mTLS and authorizes callers.
// The node redirects `meshPort` of its pods to the capture port, whose listener hands the connection over.
import {
  type ClusterSchema,
  Cluster_DiscoveryType,
} from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import type { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import type { PermissionSchema, PrincipalSchema } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import {
  RBACPerRouteSchema,
  RBACSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import {
  HttpConnectionManager_ForwardClientCertDetails as Forwarding,
  type HttpConnectionManagerSchema,
  type HttpFilterSchema,
  type ResponseMapperSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { CustomHeaderConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/original_ip_detection/custom_header/v3/custom_header_pb";
import {
  type AdmittedCallers,
  type Listener,
  meshClientAddressHeader,
  meshPort,
  nodeSpiffeId,
  podUnreachedHeader,
  rejectingChainName,
} from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { regexHeaderMatcher } from "../../filters/index.ts";
import { withoutForgedCertificates } from "../listeners/forwarding.ts";
import { typedFilter } from "../typed-config.ts";
import { selectChainAction } from "./captured-connections.ts";
import { stringMatcherOf } from "./mtls-sockets.ts";
import { socketAddress, socketOption } from "../socket.ts";

/** The fields of the listener that all nodes share. It closes every connection until `node-amendments.ts` has added the node's pods. */
export const receiverListenerSettings = ({ receives }: Listener): Init<typeof ListenerSchema> =>
  receives === undefined
    ? {}
    : {
        bindToPort: false,
        additionalAddresses: [{ address: socketAddress({ address: "::", port: meshPort }) }],
        filterChainMatcher: { onNoMatch: selectChainAction(rejectingChainName, rejectingChainName) },
      };

/** The firewall mark of connections that have passed the receiver. The node lets no others reach an mTLS port. */
export const receivedFirewallMark = 0x08;

/** The fields of a cluster that leads to one port of the pod that the caller has dialled. */
export const podClusterSettings = (port: number): Init<typeof ClusterSchema> => ({
  clusterDiscoveryType: { case: "type", value: Cluster_DiscoveryType.ORIGINAL_DST },
  lbConfig: { case: "originalDstLbConfig", value: { upstreamPortOverride: port } },
  upstreamBindConfig: { socketOptions: [socketOption("SO_MARK", 1n, 36n, receivedFirewallMark)] },
});

/**
 * The settings of a receiver's connection manager. It can trust the header with the client's address, because only our
 * Envoys have keys, and they overwrite that header.
 */
export const receiverSettings: Init<typeof HttpConnectionManagerSchema> = {
  ...withoutForgedCertificates,
  originalIpDetectionExtensions: [
    {
      name: "envoy.http.original_ip_detection.custom_header",
      typedConfig: packAny(CustomHeaderConfigSchema, { headerName: meshClientAddressHeader }),
    },
  ],
  // The caller's Envoy has already appended to `x-forwarded-for`.
  skipXffAppend: true,
  forwardClientCertDetails: Forwarding.SANITIZE_SET,
  setCurrentClientCertDetails: { uri: true },
};

/** Tells the caller's Envoy that the receiver could not connect to the pod. */
export const podUnreachedMapper: Init<typeof ResponseMapperSchema> = {
  filter: { filterSpecifier: { case: "responseFlagFilter", value: { flags: ["UF"] } } },
  headersToAdd: [{ header: { key: podUnreachedHeader, value: "true" } }],
};

export const callersFilter = "gatewright.callers";

/** The first filter of a receiver. It admits nobody unless the virtual host says otherwise. */
export const callersEntry: Init<typeof HttpFilterSchema> = typedFilter(
  callersFilter,
  packAny(RBACSchema, { rules: {} }),
);

type Principal = Init<typeof PrincipalSchema>;

const authenticatedPrincipal = (match: AdmittedCallers["matches"][number]): Principal => ({
  identifier: { case: "authenticated", value: { principalName: stringMatcherOf(match) } },
});

/**
 * Matches requests to all pods except these. The listener already closes new connections to these pods, but that is not
 * enough: it keeps open connections, and Envoy may get a listener that accepts new ones before it gets the host's new
 * guards.
 */
function allPodsExceptPermission(addresses: readonly string[]): Init<typeof PermissionSchema> {
  if (addresses.length === 0) return { rule: { case: "any", value: true } };
  const rules = addresses.map((addressPrefix) => {
    const value = { addressPrefix, prefixLen: addressPrefix.includes(":") ? 128 : 32 };
    return { rule: { case: "destinationIp", value } as const };
  });
  return { rule: { case: "notRule", value: { rule: { case: "orRules", value: { rules } } } } };
}

/** The fields of a receiver's virtual host that admit only these callers. */
export function admittedCallersConfig({ trustDomain, matches, unservedPods = [] }: AdmittedCallers) {
  const hasClientHeader: Principal = {
    identifier: { case: "header", value: regexHeaderMatcher(meshClientAddressHeader, ".*[.:].*") },
  };
  // Matches a pod's request that arrives with the identity of the pod's node, which must not pass. That happens if the
  // pod's connection is older than the `callerEntry` of its chain. A node's own requests differ in that they lack the
  // header with the client's address.
  const podWithNodeIdentity = allPrincipals(
    authenticatedPrincipal({ kind: "prefix", value: nodeSpiffeId(trustDomain, "") }),
    hasClientHeader,
  );
  const isListed: Principal = { identifier: { case: "orIds", value: { ids: matches.map(authenticatedPrincipal) } } };
  const callers = {
    permissions: [allPodsExceptPermission(unservedPods)],
    principals: [allPrincipals(isListed, { identifier: { case: "notId", value: podWithNodeIdentity } })],
  };
  const rules = { policies: matches.length === 0 ? {} : { callers } };
  return {
    configs: { [callersFilter]: packAny(RBACPerRouteSchema, { rbac: { rules } }) },
    requestHeadersToRemove: [meshClientAddressHeader],
    // Only the receiver may report that it could not reach the pod, but a pod could pass this header on from a call of
    // its own. So it is removed, and the receiver adds its own afterwards.
    responseHeadersToRemove: [podUnreachedHeader],
  };
}

const allPrincipals = (...ids: Principal[]): Principal => ({ identifier: { case: "andIds", value: { ids } } });
