// Encodes a VirtualHost in two parts, to save memory. Most of its bytes are its listener's lists of HTTP filters, which
// Envoy usually gets only once, in the route table. So a host is encoded without them. Protobuf merges concatenated
// messages, so they can be appended when they are needed.
import { create, fromBinary } from "@bufbuild/protobuf";
import { BinaryReader } from "@bufbuild/protobuf/wire";
import type { Any } from "@bufbuild/protobuf/wkt";
import {
  type VirtualHost,
  VirtualHostSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { memoize, sumOf } from "../../core/lib/index.ts";
import { encode } from "../../core/proto/index.ts";
import { type FilterConfigs, listsOfListener } from "../filters/index.ts";
import { contentVersion } from "../version.ts";

/** The hosts of a listener have the same objects as their lists, so each list is hashed once. */
const hashOf = memoize(({ typeUrl, value }: Any) => [typeUrl, contentVersion(value)]);

/** A host in two parts. */
export type HostParts = {
  /** The encoded host, without `shared`. */
  readonly body: Uint8Array;
  /** The configurations of its last filters: the listener's first list, and all after it. */
  readonly shared?: FilterConfigs;
};

/** The message has the listener's lists themselves, since what is known of them would be lost with a copy. */
export function decodeHost({ body, shared }: HostParts): VirtualHost {
  const host = fromBinary(VirtualHostSchema, body);
  Object.assign(host.typedPerFilterConfig, shared);
  return host;
}

/** A host without its routes, and each route as an encoded field. Appending such fields to an encoded host adds the routes. */
export function splitEncodedHost({ body, shared }: HostParts): { host: VirtualHost; routes: readonly Uint8Array[] } {
  const routes: Uint8Array[] = [];
  const otherFields: Uint8Array[] = [];
  for (const reader = new BinaryReader(body); reader.pos < reader.len;) {
    const start = reader.pos;
    const [number, type] = reader.tag();
    reader.skip(type, number);
    (number === VirtualHostSchema.field.routes.number ? routes : otherFields).push(body.subarray(start, reader.pos));
  }
  return { host: decodeHost({ body: concatBytes(otherFields), ...(shared && { shared }) }), routes };
}

/** Unlike `Buffer.concat`, it takes no slice of a pool, which would stay in memory as long as the result does. */
export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(sumOf(parts, ({ length }) => length));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

export const encodeHostConfigs = (typedPerFilterConfig: FilterConfigs): Uint8Array =>
  encode(VirtualHostSchema, create(VirtualHostSchema, { typedPerFilterConfig }));

export const joinHost = ({ body, shared = {} }: HostParts): Uint8Array =>
  Object.keys(shared).length === 0 ? body : concatBytes([body, encodeHostConfigs(shared)]);

export class HostBytes implements HostParts {
  /** Covers the whole host. */
  readonly version: string;
  body: Uint8Array;
  readonly shared: FilterConfigs;
  #whole: Uint8Array | undefined;

  constructor(host: VirtualHost) {
    const [configs, lists] = [Object.entries(host.typedPerFilterConfig), listsOfListener(host.typedPerFilterConfig)];
    const first = configs.findIndex(([name]) => name in lists);
    const rest = first === -1 ? [] : configs.splice(first);
    this.body = encode(VirtualHostSchema, { ...host, typedPerFilterConfig: Object.fromEntries(configs) });
    this.shared = Object.fromEntries(rest);
    const hashes = rest.map(([name, config]) => [name, hashOf(config)]);
    this.version = contentVersion(JSON.stringify([contentVersion(this.body), hashes]));
  }

  /** Always returns the same object, by which readers cache what they have decoded. */
  whole(): Uint8Array {
    if (this.#whole) return this.#whole;
    this.#whole = joinHost(this);
    this.body = this.#whole.subarray(0, this.body.length);
    return this.#whole;
  }
}
