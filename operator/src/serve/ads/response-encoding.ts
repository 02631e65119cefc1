import { allocateFrame } from "./grpc/index.ts";
import type { XdsResource } from "./resource.ts";
import type { ResponseContent } from "./type-session.ts";

// Responses are encoded by hand, so that each resource's bytes are copied only once. Field numbers are those of
// envoy/service/discovery/v3/discovery.proto.

const lengthDelimited = 2;

const any = { typeUrl: 1, value: 2 } as const;
const resourceFields = { version: 1, resource: 2, name: 3 } as const;
const deltaResponse = { resources: 2, typeUrl: 4, nonce: 5, removedResources: 6 } as const;

/** Encodes a `DeltaDiscoveryResponse` in its gRPC frame. */
export function encodeResponse(
  typeUrl: string,
  { resources, removed }: Pick<ResponseContent, "resources" | "removed">,
  nonce: string,
): Buffer {
  const sizes = resources.map(deltaResourceSize);
  let size = fieldSize(utf8Size(typeUrl)) + fieldSize(utf8Size(nonce));
  for (const one of sizes) size += fieldSize(one);
  for (const name of removed) size += fieldSize(utf8Size(name));
  const writer = new WireWriter(size);
  resources.forEach((resource, index) => {
    writer.head(deltaResponse.resources, sizes[index] ?? 0);
    writer.text(resourceFields.version, resource.version);
    writer.head(resourceFields.resource, anySize(resource));
    writer.any(resource);
    writer.text(resourceFields.name, resource.name);
  });
  writer.text(deltaResponse.typeUrl, typeUrl);
  writer.text(deltaResponse.nonce, nonce);
  for (const name of removed) writer.text(deltaResponse.removedResources, name);
  return writer.buffer;
}

function deltaResourceSize(resource: XdsResource): number {
  return fieldSize(utf8Size(resource.version)) + fieldSize(anySize(resource)) + fieldSize(utf8Size(resource.name));
}

const anySize = ({ typeUrl, body }: XdsResource): number => fieldSize(utf8Size(typeUrl)) + fieldSize(body.length);

const utf8Size = (text: string): number => Buffer.byteLength(text);

/** The encoded size of a field. All field numbers are below 16, so a tag takes one byte. */
const fieldSize = (length: number): number => 1 + varintSize(length) + length;

function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest > 127; rest = Math.floor(rest / 128)) size++;
  return size;
}

class WireWriter {
  readonly buffer: Buffer;
  #at: number;

  constructor(size: number) {
    this.buffer = allocateFrame(size);
    this.#at = this.buffer.length - size;
  }

  head(field: number, length: number): void {
    this.buffer[this.#at++] = (field << 3) | lengthDelimited;
    let rest = length;
    for (; rest > 127; rest = Math.floor(rest / 128)) this.buffer[this.#at++] = (rest % 128) | 128;
    this.buffer[this.#at++] = rest;
  }

  text(field: number, text: string): void {
    this.head(field, utf8Size(text));
    this.#at += this.buffer.write(text, this.#at);
  }

  any({ typeUrl, body }: XdsResource): void {
    this.text(any.typeUrl, typeUrl);
    this.head(any.value, body.length);
    this.buffer.set(body, this.#at);
    this.#at += body.length;
  }
}
