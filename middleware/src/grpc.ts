// The little of gRPC that Envoy's calls and the kubelet's probes need:
// https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
// @grpc/grpc-js has no option for Node's limit on stream resets. With @connectrpc/connect-node, a server that changes
// one header takes twice the CPU of this whole package.
import type { ServerHttp2Stream } from "node:http2";

export const grpcStatus = { ok: 0, unimplemented: 12, internal: 13 } as const;

/** Each message follows a byte for compression, which Envoy does not use, and its length. */
const prefixBytes = 5;

/** Returns a listener for the data of a stream. */
export function createReader(onMessage: (bytes: Uint8Array) => void): (chunk: Buffer) => void {
  let chunks: Buffer[] = [];
  let missingBytes = 0;
  return (chunk) => {
    chunks.push(chunk);
    missingBytes -= chunk.length;
    if (missingBytes > 0) return;
    let rest = chunks.length === 1 ? chunk : Buffer.concat(chunks);
    for (;;) {
      const end = prefixBytes + (rest.length < prefixBytes ? 0 : rest.readUInt32BE(1));
      missingBytes = end - rest.length;
      if (missingBytes > 0) break;
      onMessage(rest.subarray(prefixBytes, end));
      rest = rest.subarray(end);
    }
    chunks = rest.length > 0 ? [rest] : [];
  };
}

/** Starts the response of a call. */
export function createWriter(stream: ServerHttp2Stream) {
  let drained: PromiseWithResolvers<void> | undefined;
  const wake = () => {
    drained?.resolve();
    drained = undefined;
  };
  stream.on("drain", wake).on("close", wake);
  stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
  return {
    /** Returns a promise if the next message should wait. */
    write(message: Uint8Array): Promise<void> | undefined {
      const frame = Buffer.allocUnsafe(prefixBytes + message.length);
      frame.writeUInt8(0);
      frame.writeUInt32BE(message.length, 1);
      frame.set(message, prefixBytes);
      return stream.write(frame) || stream.closed ? undefined : (drained ??= Promise.withResolvers()).promise;
    },
    end(status: number): void {
      stream.once("wantTrailers", () => stream.sendTrailers({ "grpc-status": status }));
      stream.resume().end();
    },
  };
}
