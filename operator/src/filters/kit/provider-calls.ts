// Envoy calls identity providers for OAuth tokens and JWKS through an internal listener: xds/provider-calls.ts.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { RemoteJwksSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import type { KeySource, RequestFilter } from "../../core/ir/index.ts";
import type { Init } from "../../core/proto/index.ts";

/** The name of the internal listener, and of the cluster that leads to it. Both are in the bootstrap. */
export const providerCallsListenerName = "gatewright-providers";

/** The name of a cluster that reaches `cluster` through the internal listener. */
export const providerCallClusterName = (cluster: string): string => `${providerCallsListenerName}|${cluster}`;

/** The remote JWKS for an unknown key. The internal listener caches it, so the filter need not for long. */
export const buildOnDemandRemoteJwks = ({ id, fallback }: KeySource): Init<typeof RemoteJwksSchema> => ({
  httpUri: {
    uri: `http://operator/keys/${id}${fallback ? `?${formatFallback(fallback)}` : ""}`,
    httpUpstreamType: { case: "cluster", value: providerCallsListenerName },
    // This leaves time for two calls of 4 s each: to the operator, and to the provider.
    timeout: durationFromMs(9_000),
  },
  cacheDuration: durationFromMs(1_000),
});

function formatFallback({ cluster, url }: NonNullable<KeySource["fallback"]>): string {
  const { host, pathname, search } = new URL(url);
  return [cluster, host, pathname + search].map(encodeURIComponent).join(",");
}

/**
 * Whether the filter pauses a request to fetch new keys if its token has an unknown key. A filter that runs before
 * extensions of phase AUTHZ does not, because no filter may wait there.
 */
export const refetchesJwks = ({ keySources, isEarly }: RequestFilter): boolean =>
  keySources !== undefined && isEarly !== true;
