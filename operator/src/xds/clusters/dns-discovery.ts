import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import type { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { DnsLookupFamily } from "@gatewright/crd-types/proto/envoy/extensions/clusters/common/dns/v3/dns_pb";
import { DnsClusterSchema } from "@gatewright/crd-types/proto/envoy/extensions/clusters/dns/v3/dns_cluster_pb";
import { CaresDnsResolverConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/network/dns_resolver/cares/v3/cares_dns_resolver_pb";
import type { ClusterLoadAssignment } from "@gatewright/crd-types/proto/envoy/config/endpoint/v3/endpoint_pb";
import { type Init, packAny } from "../../core/proto/index.ts";

/**
 * A cluster whose only endpoint is a DNS name. Envoy treats all addresses of the name as one endpoint, and so behaves
 * like a client that resolves an ExternalName for each connection. When the addresses change, Envoy 1.40 lets
 * running requests finish and opens new connections, while 1.41 keeps them. Neither fails a request.
 */
export const dnsDiscovery = (
  loadAssignment: ClusterLoadAssignment,
  typedDnsResolverConfig?: Init<typeof TypedExtensionConfigSchema>,
): Init<typeof ClusterSchema> => ({
  clusterDiscoveryType: {
    case: "clusterType",
    value: {
      name: "envoy.cluster.dns",
      typedConfig: packAny(DnsClusterSchema, {
        dnsLookupFamily: DnsLookupFamily.ALL,
        allAddressesInSingleEndpoint: true,
        respectDnsTtl: true,
        ...(typedDnsResolverConfig && { typedDnsResolverConfig }),
        // Retry failed lookups quickly.
        dnsFailureRefreshRate: { baseInterval: durationFromMs(1_000), maxInterval: durationFromMs(10_000) },
      }),
    },
  },
  // Do not wait for the first DNS response. Envoy acknowledges no clusters, and does not start, until all are warm, so
  // one unanswered query would block everything else.
  waitForWarmOnInit: false,
  loadAssignment,
});

/**
 * The DNS resolver for backends. It uses no search domains, since an ExternalName is fully qualified: with a pod's
 * search domains, `db.other` would resolve to a Service in another namespace. Queries time out after 2 + 4 seconds
 * instead of Envoy's 75.
 */
export const backendResolver: Init<typeof TypedExtensionConfigSchema> = caresResolver({
  dnsResolverOptions: { noDefaultSearchDomain: true },
  queryTimeoutSeconds: 2n,
  queryTries: 2,
});

/**
 * The DNS resolver for the operator's address. It uses the pod's search domains, since that address may be a short
 * name.
 */
export const systemResolver: Init<typeof TypedExtensionConfigSchema> = caresResolver({});

function caresResolver(config: Init<typeof CaresDnsResolverConfigSchema>): Init<typeof TypedExtensionConfigSchema> {
  return { name: "envoy.network.dns_resolver.cares", typedConfig: packAny(CaresDnsResolverConfigSchema, config) };
}
