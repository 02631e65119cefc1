// The client side of the mesh's mTLS. A node's Envoy selects the calling pod's certificate (key) by its source IP, and
// tells the receiver, the Envoy of the called pod's node, the client's address.
import type { Any } from "@bufbuild/protobuf/wkt";
import type { FilterSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_components_pb";
import {
  type FilterStateValueSchema,
  FilterStateValue_SharedWithUpstream as Sharing,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/common/set_filter_state/v3/value_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/set_filter_state/v3/set_filter_state_pb";
import { CelSchema } from "@gatewright/crd-types/proto/envoy/extensions/formatter/cel/v3/cel_pb";
import { callerIdentityFilterName, meshClientAddressHeader, type NodePod } from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { buildRequestHeaderMutation, removeHeader, textFormat, writeHeader } from "../../filters/index.ts";
import { ecdsEntry } from "../filters/index.ts";
import { plainSocket } from "../transport-socket.ts";

/**
 * The entry of the network filter that identifies the calling pod. Each node gets its configuration by ECDS, so that
 * the start of a pod drains no filter chain.
 */
export const callerEntry: Init<typeof FilterSchema> = ecdsEntry(callerIdentityFilterName, ConfigSchema);

/** A name that no secret has, for pods without an identity. */
const noIdentitySecretName = "-";

/** A pod as an entry of the CEL map from addresses to the names of keys. */
export const podCelMapEntry = ({ address, account = noIdentitySecretName }: NodePod): string =>
  `'${address}':'${account}'`;

const sourceIpStateKey = "gatewright.source";
const peerAddress = "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%";

const formatStringValue = (
  text: string,
  formatters: readonly { name: string; typedConfig: Any }[] = [],
): NonNullable<Init<typeof FilterStateValueSchema>["value"]> => ({
  case: "formatString",
  value: { format: textFormat(text), formatters: [...formatters] },
});

/**
 * The number of pods in one CEL map. It is small, because Envoy rejects an expression of over 100,000 characters, and a
 * pod takes up to 650. Envoy also builds the map anew for each connection.
 */
const podsPerMap = 64;

/**
 * A format string that looks up the key of the pod with the connection's source address. It has one CEL expression for
 * each range of addresses, which is empty for addresses outside of that range. `pods` must be sorted by address.
 */
function secretNameLookupFormat(pods: readonly NodePod[]): string {
  const address = `string(filter_state['${sourceIpStateKey}'])`;
  const expressions = Array.from({ length: Math.ceil(pods.length / podsPerMap) }, (_, index) => {
    const [start, end] = [index * podsPerMap, (index + 1) * podsPerMap];
    const lookUp = `{${pods.slice(start, end).map(podCelMapEntry).join()}}[${address}]`;
    const bounds = [
      ...(start > 0 ? [`${address} >= '${pods[start]?.address}'`] : []),
      ...(end < pods.length ? [`${address} < '${pods[end]?.address}'`] : []),
    ];
    return bounds.length === 0 ? lookUp : `${bounds.join(" && ")} ? ${lookUp} : ''`;
  });
  return expressions.map((expression) => `%CEL(${expression})%`).join("");
}

/**
 * The filter that records, for each connection, the name of the secret with its pod's key. For an unknown address, it
 * records `noIdentitySecretName`.
 */
export function buildCallerIdentity(pods: readonly NodePod[]): Any {
  const lookUp = secretNameLookupFormat(pods);
  const typedConfig = packAny(CelSchema, { celConfig: { enableStringConversion: true } });
  return packAny(ConfigSchema, {
    onNewConnection: [
      {
        key: { case: "objectKey", value: sourceIpStateKey },
        factoryKey: "envoy.string",
        value: formatStringValue(peerAddress),
      },
      {
        key: { case: "objectKey", value: "envoy.tls.certificate_mappers.on_demand_secret" },
        // Only a hashable value gives each identity its own connections.
        factoryKey: "envoy.hashable_string",
        sharedWithUpstream: Sharing.ONCE,
        value:
          pods.length === 0
            ? formatStringValue(noIdentitySecretName)
            : formatStringValue(lookUp, [{ name: "envoy.formatter.cel", typedConfig }]),
      },
    ],
  });
}

/**
 * Tells the receiver the client's address in a header. It runs last in the cluster, so that no route, filter or client
 * can choose the value.
 */
export const clientAddressFilter = buildRequestHeaderMutation(
  [removeHeader(meshClientAddressHeader), writeHeader(meshClientAddressHeader, peerAddress)],
  "gatewright.client",
);

/**
 * The criteria by which a health check selects the socket without mTLS. A check on a port of its own needs that, since
 * it reaches no receiver.
 */
export const plaintextCheckCriteria = { plaintext: true };

export const plaintextCheckSockets = [
  { name: "health check", match: plaintextCheckCriteria, transportSocket: plainSocket },
];
