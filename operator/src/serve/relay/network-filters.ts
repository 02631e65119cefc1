// Intercepts the LDS and ECDS responses for one Envoy. A probe is a test listener that shows whether a filter loads. A
// guard is a filter that refuses traffic, and a substitute runs in place of a module that this Envoy lacks.
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import type { DeltaDiscoveryRequest } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { frameMessage, type Relayed, substitutedSuffix, unframeMessage } from "../ads/index.ts";
import { guardKey, parseExtensionName } from "../../core/ir/index.ts";
import { fieldOf } from "../../core/lib/index.ts";
import { type DecodedResponse, decodeResponse, encodeNack } from "./convert.ts";
import type { Probes } from "./probes.ts";
import { readHead, typeUrls } from "./response.ts";

/**
 * Protects the listeners with network extensions on one delta stream.
 *
 * - When Envoy rejects any filter, it opens all listeners that still wait for filters, and these then close every
 *   connection. So while a listener may be waiting, every other filter must pass a probe before it is sent.
 * - If a listener's guard is a substitute, we mark the listener's metadata. The real guard removes the mark, and that
 *   change makes Envoy drain the listener's connections.
 */
export class NetworkFilters {
  readonly #probes: Probes;
  /** The filters that Envoy has subscribed to and not got. */
  readonly #awaited = new Set<string>();
  readonly #substituted = new Set<string>();
  /** The nonce of an unanswered response with listeners, which may make Envoy subscribe to more filters. */
  #nonce: string | undefined;

  constructor(probes: Probes) {
    this.#probes = probes;
  }

  observe(request: DeltaDiscoveryRequest): void {
    if (request.responseNonce === this.#nonce) this.#nonce = undefined;
    if (request.typeUrl !== typeUrls.extension) return;
    for (const name of request.resourceNamesUnsubscribe)
      for (const names of [this.#awaited, this.#substituted]) names.delete(name);
    for (const name of request.resourceNamesSubscribe)
      if (parseExtensionName(name) !== undefined && !request.initialResourceVersions[name]) this.#awaited.add(name);
  }

  /** Takes a response whose modules are resolved. */
  pass(relayed: Relayed): Relayed | Promise<Relayed> {
    if (relayed.kind !== "forward") return relayed;
    const { framed } = relayed;
    const decode = () => decodeResponse("delta", unframeMessage(framed));
    const typeUrl = readHead(framed, "typeUrl");
    if (typeUrl === typeUrls.extension) return this.#passFilters(decode(), relayed);
    if (typeUrl !== typeUrls.listener) return relayed;
    this.#nonce = readHead(framed, "nonce");
    return this.#substituted.size === 0 ? relayed : this.#markListeners(decode());
  }

  #passFilters({ typeUrl, nonce, resources }: DecodedResponse, relayed: Relayed): Relayed | Promise<Relayed> {
    const forward = (): Relayed => {
      for (const { name = "", version } of resources) {
        this.#awaited.delete(name);
        if (version.endsWith(substitutedSuffix)) this.#substituted.add(name);
        else this.#substituted.delete(name);
      }
      return relayed;
    };
    // Only the first resource matters, since a filter with users' code is always sent alone.
    const { name, resource } = resources[0] ?? {};
    const mayOthersWait = this.#nonce !== undefined || this.#awaited.values().some((each) => each !== name);
    if (!mayOthersWait || resource === undefined || resources.length > 1) return forward();
    const { typedConfig } = fromBinary(TypedExtensionConfigSchema, resource.value);
    if (typedConfig === undefined) return forward();
    return this.#probes.load(typedConfig).then((message) => {
      if (message === undefined) return forward();
      return { kind: "reject", request: encodeNack("delta", { kind: "invalid", typeUrl, nonce, message }, undefined) };
    });
  }

  #markListeners(response: DecodedResponse): Relayed {
    for (const entry of response.resources) {
      if (entry.resource === undefined) continue;
      const listener = fromBinary(ListenerSchema, entry.resource.value);
      const stale = listener.filterChains.flatMap(({ metadata }) => {
        const guards = metadata?.filterMetadata["gatewright"];
        const names = [...this.#substituted].filter((name) => fieldOf(guards, guardKey(name)) !== undefined);
        if (guards !== undefined && names.length > 0) guards["substituted"] = names.toSorted();
        return names;
      });
      if (stale.length === 0) continue;
      entry.resource.value = toBinary(ListenerSchema, listener);
      entry.version += substitutedSuffix;
    }
    return { kind: "forward", framed: frameMessage(response.encode()) };
  }
}
