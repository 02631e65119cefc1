// The caller's side of mTLS: which pod calls, and for which client.
import type { Any } from "@bufbuild/protobuf/wkt";
import type { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import type { FilterSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_components_pb";
import {
  type FilterStateValueSchema,
  FilterStateValue_SharedWithUpstream as Sharing,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/common/set_filter_state/v3/value_pb";
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/set_filter_state/v3/set_filter_state_pb";
import { CelSchema } from "@gatewright/crd-types/proto/envoy/extensions/formatter/cel/v3/cel_pb";
import { RawBufferSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/raw_buffer/v3/raw_buffer_pb";
import { callerFilter, clientHeader, type NodePod } from "../../core/ir/index.ts";
import { adsConfigSource, type Init, packAny, typeUrl } from "../../core/proto/index.ts";
import type { NamedFilter } from "../../filters/index.ts";

/** Each node gets its content by ECDS, so that the start of a pod drains no filter chain. */
export const callerEntry: Init<typeof FilterSchema> = {
  name: callerFilter,
  configType: {
    case: "configDiscovery",
    value: { configSource: adsConfigSource(), typeUrls: [typeUrl(ConfigSchema)] },
  },
};

/** The name of no secret. */
const noKey = "-";

/** How the filter's configuration spells a pod. */
export const callerText = ({ address, account = noKey }: NodePod): string => `'${address}':'${account}'`;

const source = "gatewright.source";
const peerAddress = "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%";

const formatted = (
  text: string,
  formatters: readonly { name: string; typedConfig: Any }[] = [],
): NonNullable<Init<typeof FilterStateValueSchema>["value"]> => ({
  case: "formatString",
  value: {
    format: { case: "textFormatSource", value: { specifier: { case: "inlineString", value: text } } },
    formatters: [...formatters],
  },
});

/** Envoy rejects an expression of over 100,000 characters, and a pod takes up to 650. It also builds a map anew for each connection. */
const podsPerMap = 64;

/** Expressions that each have the pods of a range of addresses, and give no text outside of it. `pods` are sorted by address. */
function lookUpAmong(pods: readonly NodePod[]): string {
  const address = `string(filter_state['${source}'])`;
  const expressions = Array.from({ length: Math.ceil(pods.length / podsPerMap) }, (_, index) => {
    const [start, end] = [index * podsPerMap, (index + 1) * podsPerMap];
    const lookUp = `{${pods.slice(start, end).map(callerText).join()}}[${address}]`;
    const bounds = [
      ...(start > 0 ? [`${address} >= '${pods[start]?.address}'`] : []),
      ...(end < pods.length ? [`${address} < '${pods[end]?.address}'`] : []),
    ];
    return bounds.length === 0 ? lookUp : `${bounds.join(" && ")} ? ${lookUp} : ''`;
  });
  return expressions.map((expression) => `%CEL(${expression})%`).join("");
}

/** Names the secret with the key of each connection's pod. For an unknown address, Envoy writes `noKey`. */
export function buildCallerIdentity(pods: readonly NodePod[]): Any {
  const lookUp = lookUpAmong(pods);
  const typedConfig = packAny(CelSchema, { celConfig: { enableStringConversion: true } });
  return packAny(ConfigSchema, {
    onNewConnection: [
      { key: { case: "objectKey", value: source }, factoryKey: "envoy.string", value: formatted(peerAddress) },
      {
        key: { case: "objectKey", value: "envoy.tls.certificate_mappers.on_demand_secret" },
        // Only a hashable value gives each identity its own connections.
        factoryKey: "envoy.hashable_string",
        sharedWithUpstream: Sharing.ONCE,
        value: pods.length === 0 ? formatted(noKey) : formatted(lookUp, [{ name: "envoy.formatter.cel", typedConfig }]),
      },
    ],
  });
}

/** Runs last in the cluster, so that no route, filter or client can choose the value. */
export const clientAddressFilter: NamedFilter = {
  name: "gatewright.client",
  typedConfig: packAny(HeaderMutationSchema, {
    mutations: {
      requestMutations: [
        { action: { case: "remove", value: clientHeader } },
        { action: { case: "append", value: { header: { key: clientHeader, value: peerAddress } } } },
      ],
    },
  }),
};

/** A health check on a port of its own does not reach a receiver. It selects this socket by `plainCheck`. */
export const plainCheck = { plaintext: true };

export const plainCheckSockets: Init<typeof ClusterSchema>["transportSocketMatches"] & object = [
  {
    name: "health check",
    match: plainCheck,
    transportSocket: {
      name: "envoy.transport_sockets.raw_buffer",
      configType: { case: "typedConfig", value: packAny(RawBufferSchema, {}) },
    },
  },
];
