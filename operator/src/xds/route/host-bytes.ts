// Most of a host's bytes are the lists of its listener, which Envoy usually gets only once, in the route table. So a
// host is encoded without them. Protobuf merges concatenated messages, so they can be appended when they are needed.
import { create, fromBinary } from "@bufbuild/protobuf";
import type { Any } from "@bufbuild/protobuf/wkt";
import {
  type VirtualHost,
  VirtualHostSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { remembering } from "../../core/lib/index.ts";
import { encode } from "../../core/proto/index.ts";
import { type FilterConfigs, listsOfListener } from "../filters/index.ts";
import { contentVersion } from "../version.ts";

/** The hosts of a listener have the same objects as their lists, so each list is hashed once. */
const hashOf = remembering(({ typeUrl, value }: Any) => [typeUrl, contentVersion(value)]);

export class HostBytes {
  /** Covers the whole host. */
  readonly version: string;
  #start: Uint8Array;
  /** The configurations of filters that `#start` lacks: the listener's first list, and all after it. */
  readonly #rest: FilterConfigs;
  #whole: Uint8Array | undefined;

  constructor(host: VirtualHost) {
    const [configs, lists] = [Object.entries(host.typedPerFilterConfig), listsOfListener(host)];
    const first = configs.findIndex(([name]) => name in lists);
    const rest = first === -1 ? [] : configs.splice(first);
    this.#start = encode(VirtualHostSchema, { ...host, typedPerFilterConfig: Object.fromEntries(configs) });
    this.#rest = Object.fromEntries(rest);
    const hashes = rest.map(([name, config]) => [name, hashOf(config)]);
    this.version = contentVersion(JSON.stringify([contentVersion(this.#start), hashes]));
  }

  /** Always returns the same object, by which readers cache what they have decoded. */
  whole(): Uint8Array {
    if (this.#whole) return this.#whole;
    const rest = encode(VirtualHostSchema, create(VirtualHostSchema, { typedPerFilterConfig: this.#rest }));
    this.#whole = new Uint8Array(this.#start.length + rest.length);
    this.#whole.set(this.#start);
    this.#whole.set(rest, this.#start.length);
    this.#start = this.#whole.subarray(0, this.#start.length);
    return this.#whole;
  }

  /** The message has the listener's lists themselves, since what is known of them would be lost with a copy. */
  decode(): VirtualHost {
    const host = fromBinary(VirtualHostSchema, this.#start);
    Object.assign(host.typedPerFilterConfig, this.#rest);
    return host;
  }
}
