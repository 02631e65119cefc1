// Builds dry runs that test certificates and filter chains after a NACK: resources that end in a deliberate error (the
// mark), so that Envoy checks them but never serves them. They have their secrets inline, because Envoy keeps a secret
// that it has rejected, and then fails every TLS context that names it, whichever secret of that context it is given.
import { create, fromBinary } from "@bufbuild/protobuf";
import { anyUnpack } from "@bufbuild/protobuf/wkt";
import { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import type { FilterChain } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_components_pb";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { QuicDownstreamTransportSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/quic/v3/quic_transport_pb";
import { CertificateValidationContextSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/common_pb";
import {
  type CommonTlsContextSchema,
  DownstreamTlsContextSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/tls_pb";
import { SecretSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/secret_pb";
import type { TlsCertificate } from "../core/ir/index.ts";
import { type Init, packAny } from "../core/proto/index.ts";
import { inlineSource } from "../filters/index.ts";
import { type EncodedResource, encodeResource } from "./resource.ts";
import { keyPairOf } from "./secret.ts";
import { typedFilter } from "./typed-config.ts";
import { socketAddress } from "./socket.ts";
import { clientSocket, serverSocket } from "./transport-socket.ts";

/** The name of the listener and of the cluster of these dry runs. No other resource has it. */
export const dryRunName = "dry-run";

/** A certificate with its key, or CAs and revocation lists in PEM. */
export type SecretMaterial = TlsCertificate | string;

const inlineTlsContextOf = (material: SecretMaterial): Init<typeof CommonTlsContextSchema> =>
  typeof material === "string"
    ? { validationContextType: { case: "validationContext", value: { trustedCa: inlineSource(material) } } }
    : { tlsCertificates: [keyPairOf(material)] };

/** Tries each material in a TLS context for backends. The mark is the name of a transport socket that Envoy lacks. */
export function buildDryRunCluster(materials: readonly SecretMaterial[], mark: string): EncodedResource {
  const sockets = materials.map((each) => clientSocket({ commonTlsContext: inlineTlsContextOf(each) }));
  const transportSocketMatches = [...sockets, { name: mark }].map((transportSocket, index) => ({
    name: String(index),
    transportSocket,
  }));
  return encodeResource(ClusterSchema, { name: dryRunName, transportSocketMatches });
}

const invalidMarkerChain = (mark: string) => ({
  filterChainMatch: { serverNames: [mark] },
  transportSocket: { name: mark },
});

/** Tries each certificate in a filter chain of its own. */
export function buildDryRunListener(
  certificates: readonly { readonly certificate: TlsCertificate; readonly isForQuic: boolean }[],
  mark: string,
): EncodedResource {
  const chains = certificates.map(({ certificate, isForQuic }, index) => {
    const downstreamTlsContext = { commonTlsContext: inlineTlsContextOf(certificate) };
    const transportSocket = isForQuic
      ? typedFilter("envoy.transport_sockets.quic", packAny(QuicDownstreamTransportSchema, { downstreamTlsContext }))
      : serverSocket(downstreamTlsContext);
    return { filterChainMatch: { serverNames: [`${index}.invalid`] }, transportSocket };
  });
  return encodeResource(ListenerSchema, {
    name: dryRunName,
    // Envoy binds an address only after it has built all filter chains.
    address: socketAddress({ address: "127.0.0.1", port: 0 }),
    filterChains: [...chains, invalidMarkerChain(mark)],
  });
}

type SecretLookup = (name: string) => EncodedResource | undefined;

/**
 * Returns a function that builds a dry run of a TCP listener with some of its filter chains, by their names in the IR.
 * The chains that `chainsOf` derives from one have its name, a blank and more.
 */
export function createChainDryRunBuilder(
  encoded: EncodedResource,
  secrets: SecretLookup,
): (names: readonly string[], mark: string) => EncodedResource {
  const { $typeName: _, filterChains, ...listenerFields } = fromBinary(ListenerSchema, encoded.body);
  const byName = Map.groupBy(filterChains, ({ name }) => name.replace(/ .*/, ""));
  for (const chain of filterChains) inlineSecrets(chain, secrets);
  return (names, mark) =>
    encodeResource(ListenerSchema, {
      ...listenerFields,
      name: dryRunName,
      filterChains: [...names.flatMap((name) => byName.get(name) ?? []), invalidMarkerChain(mark)],
    });
}

function inlineSecrets({ transportSocket: socket }: FilterChain, secrets: SecretLookup): void {
  if (socket?.configType.case !== "typedConfig") return;
  const context = anyUnpack(socket.configType.value, DownstreamTlsContextSchema);
  const common = context?.commonTlsContext;
  if (context === undefined || common === undefined) return;
  const read = (name = "") => fromBinary(SecretSchema, secrets(name)?.body ?? new Uint8Array()).type;
  for (const secret of common.tlsCertificateSdsSecretConfigs.splice(0).map(({ name }) => read(name)))
    if (secret.case === "tlsCertificate") common.tlsCertificates.push(secret.value);
  if (common.validationContextType.case === "combinedValidationContext") {
    const { defaultValidationContext, validationContextSdsSecretConfig } = common.validationContextType.value;
    const bundle = read(validationContextSdsSecretConfig?.name);
    const value = defaultValidationContext ?? create(CertificateValidationContextSchema);
    if (bundle.case === "validationContext") value.trustedCa = bundle.value.trustedCa;
    common.validationContextType = { case: "validationContext", value };
  }
  socket.configType.value = packAny(DownstreamTlsContextSchema, context);
}
