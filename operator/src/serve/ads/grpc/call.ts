// The server's side of one streaming gRPC call on a Node HTTP/2 stream: messages, flow control and trailers.
import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from "node:http2";
import { type PeerCertificate, TLSSocket } from "node:tls";
import { Deframer } from "./framing.ts";
import { unansweredPingMs } from "./keepalive.ts";
import { encodeGrpcMessage, grpcStatus, type GrpcStatus } from "./status.ts";

/** The other end of a connection. */
export type GrpcPeer = {
  /** `host:port`, or `unknown` for a Unix socket. */
  readonly address: string;
  /** The verified client certificate; undefined without TLS. */
  readonly certificate: PeerCertificate | undefined;
};

export type GrpcCall = {
  readonly peer: () => GrpcPeer;
  /**
   * Queues a framed message. `onTaken` is called with the number of bytes each time the network accepts some of them.
   */
  readonly send: (framed: Buffer, onTaken: (bytes: number) => void) => void;
  /** Stops reading from the network, so that further requests wait there. */
  readonly pause: () => void;
  readonly resume: () => void;
  /** Ends the call after all that is queued. With `closesConnection`, the connection takes no further calls. */
  readonly end: (code: GrpcStatus, details: string, options?: { readonly closesConnection: boolean }) => void;
  /** Closes the connection without waiting for a client that does not read. */
  readonly cut: () => void;
  /** How long the client has left a ping unanswered; 0 if it has not. */
  readonly silentMs?: () => number;
};

export type CallHandlers = {
  readonly onMessage: (message: Buffer) => void;
  /** Called once when the call ends, for any reason; no other handler is called after it. */
  readonly onEnd: (reason: string) => void;
  /** Asked when the client has finished sending. If true, the call stays open until the handler ends it. */
  readonly answersLater?: () => boolean;
};

/** Messages are written in pieces, since TLS keeps a buffer as large as a connection's largest write. */
const writeChunkBytes = 16 * 1024;

type Outgoing = { readonly bytes: Buffer; readonly onTaken: (bytes: number) => void };

export function createCall(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  maxReceiveBytes: number,
  open: (call: GrpcCall) => CallHandlers,
): void {
  const outgoing: Outgoing[] = [];
  const deframer = new Deframer(maxReceiveBytes);
  let writeOffset = 0;
  let isWriting = false;
  let isOver = false;
  let finalStatus: { readonly code: GrpcStatus; readonly details: string } | undefined;

  function write(): void {
    const [next] = outgoing;
    if (isWriting || stream.destroyed) return;
    if (next === undefined) {
      if (finalStatus !== undefined) stream.end();
      return;
    }
    const piece = next.bytes.subarray(writeOffset, writeOffset + writeChunkBytes);
    writeOffset += piece.length;
    if (writeOffset >= next.bytes.length) {
      outgoing.shift();
      writeOffset = 0;
    }
    isWriting = true;
    stream.write(piece, (error) => {
      isWriting = false;
      if (error !== undefined && error !== null) return;
      next.onTaken(piece.length);
      write();
    });
  }

  function notifyEnd(reason: string): void {
    if (isOver) return;
    isOver = true;
    handlers.onEnd(reason);
  }

  function end(code: GrpcStatus, details: string, { closesConnection } = { closesConnection: false }): void {
    if (finalStatus !== undefined || stream.destroyed) return;
    finalStatus = { code, details };
    notifyEnd(details);
    if (closesConnection) stream.session?.close();
    stream.resume();
    write();
  }

  function receive(bytes: Buffer): void {
    if (isOver) return;
    const deframed = deframer.push(bytes);
    switch (deframed.kind) {
      case "compressed":
        return end(grpcStatus.unimplemented, "compressed messages are not supported");
      case "too large":
        return end(grpcStatus.resourceExhausted, `the message is larger than ${maxReceiveBytes} bytes`);
      case "messages":
        for (const message of deframed.messages) if (!isOver) handlers.onMessage(message);
    }
  }

  const call: GrpcCall = {
    peer: () => peerOf(stream),
    send: (bytes, onTaken) => {
      if (isOver) return;
      outgoing.push({ bytes, onTaken });
      write();
    },
    pause: () => stream.pause(),
    resume: () => stream.resume(),
    end,
    cut: () => {
      notifyEnd("disconnected");
      stream.session?.destroy();
    },
    silentMs: () => unansweredPingMs(stream.session),
  };
  stream.on("wantTrailers", () => {
    const { code, details } = finalStatus ?? { code: grpcStatus.ok, details: "" };
    stream.sendTrailers({ "grpc-status": String(code), "grpc-message": encodeGrpcMessage(details) });
    // Discard whatever the client still sends.
    setImmediate(() => stream.close(constants.NGHTTP2_NO_ERROR));
  });
  stream.on("error", (error) => notifyEnd(error.message));
  stream.on("close", () => notifyEnd("the connection was reset or the client cancelled"));
  if (stream.destroyed || stream.closed) return;
  stream.respond(
    { ":status": 200, "content-type": "application/grpc", "grpc-accept-encoding": "identity" },
    { waitForTrailers: true },
  );
  const handlers = open(call);
  if ((headers["grpc-encoding"] ?? "identity") !== "identity")
    return end(grpcStatus.unimplemented, "compressed messages are not supported");
  stream.on("data", receive);
  stream.on("end", () => {
    // Node also emits `end` for a stream that was reset, and destroys that stream by the next turn of the event loop.
    // Wait for that turn, to tell a reset from a normal end.
    setImmediate(() => {
      if (isOver || stream.destroyed || handlers.answersLater?.() === true) return;
      notifyEnd("the client closed the stream");
      finalStatus ??= { code: grpcStatus.ok, details: "" };
      outgoing.length = 0;
      write();
    });
  });
}

export function refuseCall(stream: ServerHttp2Stream, code: GrpcStatus, details: string): void {
  stream.on("error", () => undefined);
  stream.respond(
    {
      ":status": 200,
      "content-type": "application/grpc",
      "grpc-status": String(code),
      "grpc-message": encodeGrpcMessage(details),
    },
    { endStream: true },
  );
}

export function peerOf({ session }: ServerHttp2Stream): GrpcPeer {
  const socket = session?.socket;
  const { remoteAddress, remotePort } = socket ?? {};
  // A closed session has no socket. `authorized` is false for a certificate that no trusted CA has signed.
  const certificate = socket instanceof TLSSocket && socket.authorized ? socket.getPeerCertificate() : undefined;
  return {
    address: remoteAddress === undefined ? "unknown" : `${remoteAddress}:${remotePort ?? 0}`,
    certificate: certificate?.raw === undefined ? undefined : certificate,
  };
}
