// Keeps Envoy from connecting to loopback, link-local and metadata addresses when an external name resolves to them:
// docs/reference/backends.md#names-externalname
//
// Envoy cannot filter the addresses of a DNS cluster, and its upstream `rbac` sees only HTTP requests and a name's first
// address. So the kernel does it. Each socket gets a key for TCP signatures (RFC 2385) with the peers in these ranges.
// No peer signs its segments, so Linux drops all that they send, and no handshake ends. Other peers have no key, and
// are not affected. This needs no privilege, and also covers TCPRoutes, health checks and the calls of filters.
import { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { SocketOption_SocketIpVersion as IpVersion } from "@gatewright/crd-types/proto/envoy/config/core/v3/socket_option_pb";
import { parseIpRange } from "@gatewright/crd-types/internal";
import { type Cluster, urlClusterMarker } from "../../core/ir/index.ts";
import { localRanges, parseCidr } from "../../core/lib/index.ts";
import { appendFields, type EncodedResource } from "../resource.ts";

/** The option `TCP_MD5SIG_EXT` with a `struct tcp_md5sig` of linux/tcp.h, for a little-endian machine. */
function signatureOption(range: string) {
  const { bits, first } = parseIpRange(range);
  const [family, addressOffset, ipVersion] = bits === 32 ? [2, 4, IpVersion.IPV4] : [10, 8, IpVersion.IPV6];
  const value = Buffer.alloc(216);
  value.writeUInt16LE(family, 0);
  value.write(first.toString(16).padStart(bits / 4, "0"), addressOffset, "hex");
  const hasPrefix = 1;
  const keyLength = value.write("gatewright", 136);
  value.set([hasPrefix, parseCidr(range).prefixLength, keyLength], 128);
  return {
    description: `refuse ${range}`,
    level: 6n,
    name: 32n,
    ipVersion,
    value: { case: "bufValue", value },
  } as const;
}

/**
 * The servers that filters name by URL need no fence, because they must present a certificate for that name. UDP has no
 * such option.
 */
const needsFence = ({ name, endpoints, protocol }: Cluster): boolean =>
  endpoints.kind === "dns" && protocol !== "udp" && !name.includes(urlClusterMarker);

export const withAddressFence = (encoded: EncodedResource, cluster: Cluster): EncodedResource =>
  needsFence(cluster)
    ? appendFields(encoded, ClusterSchema, { upstreamBindConfig: { socketOptions: localRanges.map(signatureOption) } })
    : encoded;
