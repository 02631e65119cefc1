// Connects one Envoy's gRPC call to its ADS stream: admits it, decodes requests with backpressure, and sends responses.
// A relay, if there is one, rewrites the responses for this Envoy.
import { type Logger, sumOf } from "../../core/lib/index.ts";
import { type CallHandlers, type GrpcCall, type GrpcPeer, grpcStatus } from "./grpc/index.ts";
import type { UnreadBytesTracker } from "./outflow.ts";
import type { Relay, Relayed } from "./relay.ts";
import { type ClientNode, decodeRequest } from "./request-decoding.ts";
import type { AdsStream } from "./stream.ts";

export type ClientAdmission =
  | {
      readonly kind: "admitted";
      readonly stream: AdsStream;
      readonly logger: Logger;
      readonly relay: Relay | undefined;
    }
  | { readonly kind: "refused"; readonly message: string }
  /** The client is authorized, but must connect to another server. */
  | { readonly kind: "elsewhere"; readonly message: string };

export type AdsConnectionOptions = {
  readonly call: GrpcCall;
  readonly logger: Logger;
  /** Called once, with the first request. */
  readonly admit: (node: ClientNode, peer: GrpcPeer) => ClientAdmission;
  /** Called when a request has arrived; the caller then calls `serve`. A client is new until it is admitted. */
  readonly onRequest: (isNew: boolean) => void;
  /** Called once when the stream ends, for any reason. `stream` is undefined if the client was not admitted. */
  readonly onEnd: (stream: AdsStream | undefined, reason: string) => void;
};

export type AdsConnection = {
  /** Handles the waiting requests and sends what is due. */
  readonly serve: () => void;
  readonly send: (bytes: Buffer) => void;
  /** Writes to the client directly, bypassing the relay, which may rewrite what goes through `send`. */
  readonly write: (bytes: Buffer) => void;
  readonly end: GrpcCall["end"];
  /** Ends the stream with an error, and closes the connection: only a new one can present another certificate. */
  readonly refuse: (message: string) => void;
  /** Closes the connection of a client that no longer reads, and so would not receive a status. */
  readonly cut: (reason: string) => void;
  readonly handlers: CallHandlers;
};

/**
 * Reading from the network pauses once so many requests or bytes wait for `serve`. For a new client it pauses after the
 * first request, since a thousand may wait, and each has much more to say.
 */
const maxQueued = { requests: 16, bytes: 64 * 1024 };

export function createConnection(options: AdsConnectionOptions, pipe: UnreadBytesTracker): AdsConnection {
  const { call, logger, admit, onRequest, onEnd } = options;
  let admission: Extract<ClientAdmission, { kind: "admitted" }> | undefined;
  let queuedRequests: Buffer[] = [];
  let ended = false;
  let isPaused = false;

  function finish(reason: string): void {
    if (ended) return;
    ended = true;
    queuedRequests = [];
    pipe.close();
    admission?.stream.close();
    admission?.relay?.close();
    onEnd(admission?.stream, reason);
  }

  const end: GrpcCall["end"] = (code, details, how) => {
    finish(details);
    call.end(code, details, how);
  };

  function refuse(message: string): void {
    finish(message);
    call.end(grpcStatus.permissionDenied, message, { closesConnection: true });
  }

  function fail(error: unknown): void {
    logger.error({ err: error }, "failed to serve an xDS client; this is a bug");
    end(grpcStatus.internal, "internal error");
  }

  function handleRequest(bytes: Buffer): void {
    const decoded = decodeRequest(bytes);
    if (decoded.kind === "malformed") return end(grpcStatus.invalidArgument, decoded.message);
    if (admission === undefined) {
      if (decoded.node === undefined || decoded.node.id === "")
        return end(grpcStatus.invalidArgument, "the first request has no node");
      const admitted = admit(decoded.node, call.peer());
      if (admitted.kind === "refused") return refuse(admitted.message);
      if (admitted.kind === "elsewhere")
        return end(grpcStatus.unavailable, admitted.message, { closesConnection: true });
      admission = admitted;
    }
    const { stream, logger: clientLogger, relay } = admission;
    relay?.observe(bytes);
    switch (stream.receive(decoded.request)) {
      case "too many":
        return end(grpcStatus.resourceExhausted, "too many requests before the first response");
      case "ignored":
        clientLogger.debug({ typeUrl: decoded.request.typeUrl }, "sending nothing: this type is not supported");
        return;
      case "taken":
    }
  }

  function serve(): void {
    if (ended) return;
    const requests = queuedRequests;
    queuedRequests = [];
    try {
      for (const bytes of requests) if (!ended) handleRequest(bytes);
      admission?.stream.run();
    } catch (error) {
      fail(error);
    }
    if (ended || !isPaused) return;
    isPaused = false;
    call.resume();
  }

  function onMessage(bytes: Buffer): void {
    if (ended) return;
    queuedRequests.push(bytes);
    const isNew = admission === undefined;
    const waitingBytes = sumOf(queuedRequests, ({ length }) => length);
    if (!isPaused && (isNew || queuedRequests.length >= maxQueued.requests || waitingBytes >= maxQueued.bytes)) {
      isPaused = true;
      call.pause();
    }
    onRequest(isNew);
  }

  function dispatch(relayed: Relayed | Promise<Relayed>): void {
    if (relayed instanceof Promise) return void relayed.then(dispatch).catch(fail);
    if (ended) return;
    // Feed the relay's NACK back as if from Envoy, in a microtask: the stream must first finish sending.
    if (relayed.kind === "reject") queueMicrotask(() => onMessage(relayed.request));
    if (relayed.kind !== "forward") return;
    pipe.wrote(relayed.framed.length);
    call.send(relayed.framed, pipe.drained);
  }

  return {
    serve,
    send: (framed) => dispatch(admission?.relay?.pass(framed) ?? { kind: "forward", framed }),
    write: (framed) => dispatch({ kind: "forward", framed }),
    end,
    refuse,
    cut: (reason) => {
      finish(reason);
      call.cut();
    },
    handlers: { onMessage, onEnd: finish },
  };
}
