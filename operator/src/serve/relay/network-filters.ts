// Intercepts the LDS and ECDS responses for one Envoy. A probe is a test listener that shows whether a filter loads. A
// guard is a filter that refuses traffic, and a substitute runs in place of a module that this Envoy lacks.
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import {
  type DeltaDiscoveryRequest,
  type DeltaDiscoveryResponse,
  DeltaDiscoveryResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { frameMessage, type Relayed, substitutedSuffix } from "../ads/index.ts";
import { networkGuardMetadataKey, parseExtensionName } from "../../core/ir/index.ts";
import { fieldOf } from "../../core/lib/index.ts";
import { decodeResponse, encodeNack } from "./convert.ts";
import type { Probes } from "./probes.ts";
import { readResponseField, typeUrls } from "./response.ts";

/**
 * Protects the listeners with network extensions on one stream.
 *
 * - When Envoy rejects any filter, it opens all listeners that still wait for filters, and these then close every
 *   connection. So while a listener may be waiting, every other filter must pass a probe before it is sent.
 * - If a listener's guard is a substitute, we mark the listener's metadata. The real guard removes the mark, and that
 *   change makes Envoy drain the listener's connections.
 */
export class NetworkExtensionGate {
  readonly #probes: Probes;
  /** The filters that Envoy has subscribed to and not got. */
  readonly #awaitedFilters = new Set<string>();
  readonly #substitutedFilters = new Set<string>();
  /** The nonce of an unanswered response with listeners, which may make Envoy subscribe to more filters. */
  #pendingLdsNonce: string | undefined;

  constructor(probes: Probes) {
    this.#probes = probes;
  }

  observe(request: DeltaDiscoveryRequest): void {
    if (request.responseNonce === this.#pendingLdsNonce) this.#pendingLdsNonce = undefined;
    if (request.typeUrl !== typeUrls.extension) return;
    for (const name of request.resourceNamesUnsubscribe)
      for (const names of [this.#awaitedFilters, this.#substitutedFilters]) names.delete(name);
    for (const name of request.resourceNamesSubscribe)
      if (parseExtensionName(name) !== undefined && !request.initialResourceVersions[name])
        this.#awaitedFilters.add(name);
  }

  /** Takes a response whose modules are resolved. */
  pass(relayed: Relayed): Relayed | Promise<Relayed> {
    if (relayed.kind !== "forward") return relayed;
    const { framed } = relayed;
    const decode = () => decodeResponse(framed);
    const typeUrl = readResponseField(framed, "typeUrl");
    if (typeUrl === typeUrls.extension) return this.#passFilters(decode(), relayed);
    if (typeUrl !== typeUrls.listener) return relayed;
    this.#pendingLdsNonce = readResponseField(framed, "nonce");
    return this.#substitutedFilters.size === 0 ? relayed : this.#flagSubstitutedListeners(decode());
  }

  #passFilters({ typeUrl, nonce, resources }: DeltaDiscoveryResponse, relayed: Relayed): Relayed | Promise<Relayed> {
    const forward = (): Relayed => {
      for (const { name, version } of resources) {
        this.#awaitedFilters.delete(name);
        if (version.endsWith(substitutedSuffix)) this.#substitutedFilters.add(name);
        else this.#substitutedFilters.delete(name);
      }
      return relayed;
    };
    // Only the first resource matters, since a filter with users' code is always sent alone.
    const { name, resource } = resources[0] ?? {};
    const mayOthersWait =
      this.#pendingLdsNonce !== undefined || this.#awaitedFilters.values().some((each) => each !== name);
    if (!mayOthersWait || resource === undefined || resources.length > 1) return forward();
    const { typedConfig } = fromBinary(TypedExtensionConfigSchema, resource.value);
    if (typedConfig === undefined) return forward();
    return this.#probes.load(typedConfig).then((message) => {
      if (message === undefined) return forward();
      return { kind: "reject", request: encodeNack({ kind: "invalid", typeUrl, nonce, message }) };
    });
  }

  #flagSubstitutedListeners(response: DeltaDiscoveryResponse): Relayed {
    for (const entry of response.resources) {
      if (entry.resource === undefined) continue;
      const listener = fromBinary(ListenerSchema, entry.resource.value);
      const substitutedGuards = listener.filterChains.flatMap(({ metadata }) => {
        const guards = metadata?.filterMetadata["gatewright"];
        const names = [...this.#substitutedFilters].filter(
          (name) => fieldOf(guards, networkGuardMetadataKey(name)) !== undefined,
        );
        if (guards !== undefined && names.length > 0) guards["substituted"] = names.toSorted();
        return names;
      });
      if (substitutedGuards.length === 0) continue;
      entry.resource.value = toBinary(ListenerSchema, listener);
      entry.version += substitutedSuffix;
    }
    return { kind: "forward", framed: frameMessage(toBinary(DeltaDiscoveryResponseSchema, response)) };
  }
}
