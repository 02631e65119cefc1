// Our own gRPC server for xDS. The server of @grpc/grpc-js copies each message for each client, and sends it in one
// write. A TLS connection keeps a buffer as large as its largest write, so with 1,000 Envoys that server needs more
// than twice our memory. We frame a message once for all clients, and write it in pieces of 16 KiB. There are only
// bidirectional streams, and no compression, for which Envoy does not ask. Tests run this server against the client of
// grpc-js and against Envoy.
import {
  createSecureServer,
  createServer,
  type Http2SecureServer,
  type Http2Server,
  type ServerHttp2Session,
} from "node:http2";
import { createServer as createSocketServer, type Socket, type Server as SocketServer } from "node:net";
import { fieldOf, fieldsOf, trustAnchorsOf } from "../../../core/lib/index.ts";
import { type CallHandlers, createCall, type GrpcCall, refuseCall } from "./call.ts";
import type { TlsCredentials } from "./credentials.ts";
import { type HandshakeFailure, handshakeFailureOf } from "./handshake-failure.ts";
import { keepAlive } from "./keepalive.ts";
import { AcceptPacer } from "./pacer.ts";
import { type FindFile, sendFile } from "./send-file.ts";
import { grpcStatus } from "./status.ts";

export type GrpcServerOptions = {
  /** Handlers by path, as `/package.Service/Method`. All methods stream both ways. */
  readonly methods: Readonly<Record<string, (call: GrpcCall) => CallHandlers>>;
  /** Finds the file for an HTTP request, or returns undefined. By default no files are served. */
  readonly findFile?: FindFile;
  readonly maxReceiveBytes: number;
  /** How long the reply to a ping may take before the connection is closed. */
  readonly keepaliveMs: number;
  readonly onHandshakeFailure?: (failure: HandshakeFailure, address: string | undefined) => void;
};

export type GrpcServer = {
  /**
   * Listens on `unix:/path` or `host:port`, with mTLS if there are `credentials`, else in plain text. Resolves to the
   * port, or to 0 for a Unix socket.
   */
  readonly listen: (address: string, credentials?: TlsCredentials) => Promise<number>;
  /** Stops accepting connections. Resolves when all are closed; those still open after `graceMs` are destroyed. */
  readonly close: (graceMs: number) => Promise<void>;
};

/** The limit of streams is ample: Envoy needs only one for xDS. */
const settings = { enablePush: false, maxConcurrentStreams: 100 };

/**
 * A minimal gRPC server on Node's HTTP/2: framing, statuses and keepalive for streams of bytes.
 * https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
 */
export function createGrpcServer(options: GrpcServerOptions): GrpcServer {
  const { methods, findFile, maxReceiveBytes, keepaliveMs } = options;
  const sessions = new Set<ServerHttp2Session>();
  const sockets = new Set<Socket>();
  /** A socket whose handshake has failed is destroyed, and no longer has its address. */
  const addresses = new WeakMap<object, string | undefined>();
  const closers: (() => void)[] = [];
  let onEmpty: (() => void) | undefined;

  function createHttpServer(credentials: TlsCredentials | undefined): Http2Server | Http2SecureServer {
    if (credentials === undefined) return createServer({ settings });
    const context = () => {
      const { certificate, privateKey, authorities } = credentials.material();
      return { cert: certificate, key: privateKey.reveal(), ca: trustAnchorsOf(authorities) };
    };
    const server = createSecureServer({
      ...context(),
      settings,
      requestCert: true,
      rejectUnauthorized: true,
      minVersion: "TLSv1.2",
    });
    server.on("tlsClientError", (error, socket) => {
      const failure = handshakeFailureOf(error, socket);
      // Node has no public way from a TLS socket to the TCP socket below it.
      const address = addresses.get(fieldsOf(fieldOf(socket, "_parent")));
      if (failure !== undefined) options.onHandshakeFailure?.(failure, address);
    });
    closers.push(credentials.onChange(() => server.setSecureContext(context())));
    return server;
  }

  function serveOn(server: Http2Server | Http2SecureServer): void {
    server.on("session", (session) => {
      sessions.add(session);
      const stopProbing = keepAlive(session, keepaliveMs);
      session.on("error", () => undefined);
      session.on("close", () => {
        stopProbing();
        sessions.delete(session);
      });
    });
    server.on("stream", (stream, headers) => {
      const path = headers[":path"] ?? "";
      if (findFile !== undefined && headers[":method"] === "GET") return sendFile(stream, path, findFile);
      const open = Object.hasOwn(methods, path) ? methods[path] : undefined;
      if (open === undefined) refuseCall(stream, grpcStatus.unimplemented, `unknown method ${path}`);
      else createCall(stream, headers, maxReceiveBytes, open);
    });
    // The errors of a session concern only its client.
    server.on("sessionError", () => undefined);
  }

  function track(socket: Socket): Socket {
    sockets.add(socket);
    addresses.set(socket, socket.remoteAddress);
    return socket.once("close", () => {
      sockets.delete(socket);
      if (sockets.size === 0) onEmpty?.();
    });
  }

  return {
    listen: (address, credentials) => {
      const server = createHttpServer(credentials);
      serveOn(server);
      const pacer = new AcceptPacer((socket) => server.emit("connection", track(socket)));
      const listener = createSocketServer({ pauseOnConnect: true, noDelay: true }, (socket) => pacer.add(socket));
      closers.push(() => {
        listener.close();
        pacer.close();
      });
      return listen(listener, address);
    },
    close: (graceMs) =>
      new Promise((done) => {
        for (const close of closers.splice(0)) close();
        if (sockets.size === 0) return done();
        const cut = setTimeout(() => {
          for (const session of sessions) session.destroy();
          // After `close()`, even a destroyed session waits for the client to close its side, and a connection in its
          // handshake has no session yet.
          for (const socket of sockets) socket.destroy();
        }, graceMs);
        onEmpty = () => {
          clearTimeout(cut);
          done();
        };
        for (const session of sessions) session.close();
      }),
  };
}

/** Connections that the kernel queues (up to its own limit): after an outage, all Envoys reconnect at once. */
const backlog = 4096;

function listen(server: SocketServer, address: string): Promise<number> {
  const at = address.lastIndexOf(":");
  const where = address.startsWith("unix:")
    ? { path: address.slice("unix:".length) }
    : { host: address.slice(0, at).replace(/^\[(.*)\]$/, "$1"), port: Number(address.slice(at + 1)) };
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen({ ...where, backlog }, () => {
      server.off("error", reject);
      const bound = server.address();
      resolve(typeof bound === "object" && bound !== null ? bound.port : 0);
    });
  });
}
