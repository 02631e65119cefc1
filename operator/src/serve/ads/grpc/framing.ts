import { GrowingBuffer } from "../../../core/lib/index.ts";

const headerBytes = 5;

/**
 * Allocates a gRPC frame, and writes its header: the flag for "uncompressed", and the length. The caller must fill in
 * the message.
 */
export function allocateFrame(messageBytes: number): Buffer {
  const framed = Buffer.allocUnsafe(headerBytes + messageBytes);
  framed.writeUInt8(0, 0);
  framed.writeUInt32BE(messageBytes, 1);
  return framed;
}

export function frameMessage(message: Uint8Array): Buffer {
  const framed = allocateFrame(message.length);
  framed.set(message, headerBytes);
  return framed;
}

export const unframeMessage = (framed: Buffer): Buffer => framed.subarray(headerBytes);

export type Deframed =
  { readonly kind: "messages"; readonly messages: readonly Buffer[] } | { readonly kind: "too large" | "compressed" };

/** Splits incoming bytes into messages, however they are chunked. */
export class Deframer {
  readonly #maxBytes: number;
  /** The start of an incomplete message. */
  readonly #held = new GrowingBuffer();

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  push(bytes: Buffer): Deframed {
    const isFresh = this.#held.length === 0;
    if (!isFresh) this.#held.append(bytes);
    let rest = isFresh ? bytes : this.#held.bytes();
    const messages: Buffer[] = [];
    while (rest.length >= headerBytes) {
      const end = headerBytes + rest.readUInt32BE(1);
      if (rest[0] !== 0) return { kind: "compressed" };
      if (end - headerBytes > this.#maxBytes) return { kind: "too large" };
      if (rest.length < end) break;
      messages.push(rest.subarray(headerBytes, end));
      rest = rest.subarray(end);
    }
    if (isFresh || messages.length > 0) {
      this.#held.clear();
      this.#held.append(rest);
    }
    return { kind: "messages", messages };
  }
}
