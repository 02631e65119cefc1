import { create, toBinary } from "@bufbuild/protobuf";
import { type Any, anyPack } from "@bufbuild/protobuf/wkt";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { HttpConnectionManagerSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import {
  type DeltaDiscoveryRequest,
  DeltaDiscoveryResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { errorOfListener } from "../../core/envoy-facts/index.ts";
import { frameMessage } from "../ads/index.ts";

const probeName = "gatewright-download-probe";
const invalidFilterName = "download-complete";

/**
 * Lets one Envoy load filters without any effect on traffic. A probe is a listener with the filter to try, followed by
 * a filter without a type. So Envoy always rejects it, and the error shows whether the first filter has loaded. The xDS
 * server ignores the rejection, because it does not know the nonce.
 */
export class Probes {
  readonly #send: (framed: Buffer) => void;
  readonly #resolversByNonce = new Map<string, (error: string | undefined) => void>();
  readonly #noncePrefix: string;
  #count = 0;

  /** The nonces start with `prefix`, which must differ for all instances on one stream. */
  constructor(send: (framed: Buffer) => void, prefix = "probe") {
    this.#noncePrefix = prefix;
    this.#send = send;
  }

  /** Resolves with Envoy's error for an HTTP or network filter; undefined if it loads. Never resolves if the stream ends first. */
  load(filter: Any): Promise<string | undefined> {
    const nonce = `${this.#noncePrefix}-${this.#count++}`;
    this.#send(buildProbe(filter, nonce));
    return new Promise((resolve) => this.#resolversByNonce.set(nonce, resolve));
  }

  observe({ responseNonce, errorDetail }: DeltaDiscoveryRequest): void {
    const error = errorDetail && errorOfListener(errorDetail.message, probeName);
    this.#resolversByNonce.get(responseNonce)?.(error?.includes(invalidFilterName) ? undefined : error);
    this.#resolversByNonce.delete(responseNonce);
  }
}

const withInvalidLastFilter = (value: Any) => [
  { name: probeName, configType: { case: "typedConfig" as const, value } },
  { name: invalidFilterName },
];

const buildConnectionManager = (filter: Any): Any =>
  anyPack(
    HttpConnectionManagerSchema,
    create(HttpConnectionManagerSchema, {
      statPrefix: probeName,
      routeSpecifier: { case: "routeConfig", value: {} },
      httpFilters: withInvalidLastFilter(filter),
    }),
  );

function buildProbe(filter: Any, nonce: string): Buffer {
  // An HTTP filter goes into a connection manager. That must be the last network filter, so `slice` drops the one after
  // it.
  const filters = filter.typeUrl.includes(".network.")
    ? withInvalidLastFilter(filter)
    : withInvalidLastFilter(buildConnectionManager(filter)).slice(0, 1);
  const listener = create(ListenerSchema, {
    name: probeName,
    address: { address: { case: "pipe", value: { path: `/${probeName}` } } },
    bindToPort: false,
    filterChains: [{ filters }],
  });
  const resource = anyPack(ListenerSchema, listener);
  const response = { typeUrl: resource.typeUrl, nonce, resources: [{ name: probeName, resource }] };
  return frameMessage(toBinary(DeltaDiscoveryResponseSchema, create(DeltaDiscoveryResponseSchema, response)));
}
