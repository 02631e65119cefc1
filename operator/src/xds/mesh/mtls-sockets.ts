// The transport sockets of the mesh's mTLS, for the caller's Envoy and the called pod's (the receiver). Both get their
// certificate (key) by on-demand SDS, so clusters and filter chains are the same for all Envoys.
import type { Any } from "@bufbuild/protobuf/wkt";
import { ConfigSchema as ByFilterStateSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/cert_mappers/filter_state_override/v3/config_pb";
import { StaticNameSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/cert_mappers/static_name/v3/config_pb";
import { ConfigSchema as OnDemandSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/cert_selectors/on_demand_secret/v3/config_pb";
import { SubjectAltNameMatcher_SanType } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/common_pb";
import {
  type CallerMatch,
  type DownstreamMtls,
  ownIdentitySecretName,
  type UpstreamMtls,
} from "../../core/ir/index.ts";
import { adsConfigSource, packAny } from "../../core/proto/index.ts";
import { validationContextFor } from "../trust-bundle.ts";
import { clientSocket, serverSocket, tlsParams, withoutResumption } from "../transport-socket.ts";

const onlyTls13 = tlsParams({ minVersion: "1.3" });

export const onDemandSelectorName = "envoy.tls.certificate_selectors.on_demand_secret";

const buildOnDemandSelector = (mapper: Any, prefetched: readonly string[] = []) => ({
  name: onDemandSelectorName,
  typedConfig: packAny(OnDemandSchema, {
    configSource: adsConfigSource(),
    certificateMapper: { name: "identity", typedConfig: mapper },
    prefetchSecretNames: [...prefetched],
  }),
});

/**
 * Selects the key of the calling pod, which `caller-identity.ts` names. If no pod calls, it selects the Envoy's own
 * key.
 */
const callerCertSelector = (trustDomain: string, extraPrefetched: readonly string[] = []) =>
  buildOnDemandSelector(packAny(ByFilterStateSchema, { defaultValue: ownIdentitySecretName(trustDomain) }), [
    ownIdentitySecretName(trustDomain),
    ...extraPrefetched,
  ]);

export const stringMatcherOf = ({ kind, value }: CallerMatch) => ({ matchPattern: { case: kind, value } });

/**
 * A matcher that no SPIFFE ID matches. It replaces an empty list of matchers, with which Envoy would accept every
 * certificate.
 */
const noCallerMatch: CallerMatch = { kind: "exact", value: "nobody" };

/**
 * Accepts a peer whose certificate has one of these SPIFFE IDs. Without roots, it names a secret that does not exist,
 * so Envoy opens no connection.
 */
const spiffeValidationContext = (matches: readonly CallerMatch[], roots = "") =>
  validationContextFor(roots, {
    matchTypedSubjectAltNames: (matches.length > 0 ? matches : [noCallerMatch]).map((match) => ({
      sanType: SubjectAltNameMatcher_SanType.URI,
      matcher: stringMatcherOf(match),
    })),
  });

export const callerSocket = ({ trustDomain, roots, serverName, serviceId }: UpstreamMtls) =>
  clientSocket({
    sni: serverName,
    // Sessions are not resumed, because a resumed one could have the identity of another caller.
    maxSessionKeys: 0,
    commonTlsContext: {
      tlsParams: onlyTls13,
      customTlsCertificateSelector: callerCertSelector(trustDomain),
      validationContextType: spiffeValidationContext([{ kind: "exact", value: serviceId }], roots),
    },
  });

/**
 * The socket of a cluster that gets no traffic, and only keeps these keys loaded. That way, a first call also works
 * while the operator is down.
 */
export const prefetchingSocket = (trustDomain: string, keys: readonly string[]) =>
  clientSocket({
    maxSessionKeys: 0,
    commonTlsContext: { tlsParams: onlyTls13, customTlsCertificateSelector: callerCertSelector(trustDomain, keys) },
  });

export const receiverSocket = ({ roots, serviceId, callers }: DownstreamMtls) =>
  serverSocket({
    requireClientCertificate: true,
    // Envoy accepts the certificate selector only if session resumption is off.
    ...withoutResumption,
    commonTlsContext: {
      tlsParams: onlyTls13,
      customTlsCertificateSelector: buildOnDemandSelector(packAny(StaticNameSchema, { name: serviceId })),
      validationContextType: spiffeValidationContext(callers, roots),
    },
  });
