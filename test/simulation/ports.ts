// The operator's sockets, as the simulation has them. `substitute.ts` puts these functions in place of the real ones.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import type { Http2Session } from "node:http2";
import type { PeerCertificate } from "node:tls";
import type * as kubernetes from "../../operator/src/cluster/kubernetes/connect.ts";
import type * as peers from "../../operator/src/operator/peer-view.ts";
import { isCurrentMethodPath } from "../../operator/src/operator/peer-view.ts";
import type * as endpoints from "../../operator/src/core/telemetry/endpoints.ts";
import type { ReadinessCheck } from "../../operator/src/core/telemetry/health.ts";
import type { GrpcCall } from "../../operator/src/serve/ads/grpc/call.ts";
import type { TlsCredentials } from "../../operator/src/serve/ads/grpc/credentials.ts";
import { unframeMessage } from "../../operator/src/serve/ads/grpc/framing.ts";
import { keepAlive, unansweredPingMs } from "../../operator/src/serve/ads/grpc/keepalive.ts";
import type * as grpc from "../../operator/src/serve/ads/grpc/server.ts";
import { grpcStatus, type GrpcStatus } from "../../operator/src/serve/ads/grpc/status.ts";
import type { SimulatedApiServer } from "./api-server.ts";
import type { Network } from "./network.ts";
import { after, currentHost, type Host, now } from "./time.ts";

/** A pod of the operator, with what it serves. */
export type Replica = Host & {
  readonly cluster: {
    readonly api: SimulatedApiServer;
    readonly network: Network;
    /** The replica to which the operator's Service sends a new connection, if it has one. */
    readonly choose: () => Replica | undefined;
  };
  certificate?: Promise<PeerCertificate>;
  checks?: readonly ReadinessCheck[];
  grpc?: grpc.GrpcServerOptions;
  credentials?: TlsCredentials | undefined;
};

const replica = () => (currentHost() ?? assert.fail("only a replica has ports")) as Replica;
const listening = (port: number) => Promise.resolve({ port, close: () => Promise.resolve() });

export const connectToCluster: typeof kubernetes.connectToCluster = () =>
  Promise.resolve({
    api: replica().cluster.api.clientFor(replica()),
    credentials: { current: () => assert.fail("nobody forwards ports") },
  });

export const serveMetrics: typeof endpoints.serveMetrics = listening;

export const serveHealth: typeof endpoints.serveHealth = (port, checks) => {
  replica().checks = checks;
  return listening(port);
};

export const createGrpcServer: typeof grpc.createGrpcServer = (options) => ({
  listen: (_, credentials) => {
    replica().grpc = options;
    replica().credentials = credentials;
    return Promise.resolve(18_000);
  },
  close: () => Promise.resolve(),
});

export const isPeerViewCurrent: typeof peers.isPeerViewCurrent = async (_, identity) => {
  const host = replica();
  host.certificate ??= identity.replicaCertificate().then(({ certificate }) => readCertificate(certificate));
  const certificate = await host.certificate;
  const server = host.cluster.choose();
  if (server === undefined) return false;
  const { promise, resolve } = Promise.withResolvers<boolean>();
  after(3_000, () => resolve(false));
  const onEnd = (code?: GrpcStatus) => resolve(code === grpcStatus.ok);
  const caller = { host, certificate, patienceMs: pingMs, onMessage: () => undefined, onEnd };
  call(host.cluster.network, caller, server, isCurrentMethodPath)(Buffer.of());
  return await promise;
};

export const readCertificate = (pem: string): PeerCertificate => new X509Certificate(pem).toLegacyObject();

export type Caller = {
  readonly host: Host;
  readonly certificate: PeerCertificate;
  /** The caller gives up this long after it last reached the server. */
  readonly patienceMs: number;
  readonly onMessage: (message: Buffer) => void;
  /** Gets the status with which the server has ended the call, if it has. */
  readonly onEnd: (code?: GrpcStatus) => void;
};

const pingMs = 5_000;

/** Starts a gRPC call. Returns the function that sends a message. */
export function call(network: Network, caller: Caller, server: Replica, path: string): (message: Buffer) => void {
  const { up, down } = network.connect(caller.host, server);
  let handlers: ReturnType<grpc.GrpcServerOptions["methods"][string]> | undefined;
  let isOver = false;
  let stopPings: (() => void) | undefined;
  const endAtServer = (reason: string) => {
    stopPings?.();
    const ended = handlers;
    handlers = undefined;
    ended?.onEnd(reason);
  };
  const endAtCaller = (code?: GrpcStatus) => {
    if (isOver) return;
    isOver = true;
    up.send(() => endAtServer("the connection was reset"));
    caller.onEnd(code);
  };
  const end = (reason: string, code?: GrpcStatus) => {
    endAtServer(reason);
    down.send(() => endAtCaller(code));
  };
  let reachedMs = now();
  /** Stands for the caller's pings, by which it notices that the server has gone. */
  function watchServer(): void {
    after(pingMs, () => {
      if (isOver) return;
      if (network.cutUntilMs(caller.host, server) <= now() && !server.isDead) reachedMs = now();
      if (now() - reachedMs >= caller.patienceMs) endAtCaller();
      else watchServer();
    });
  }
  /** The server's own code sends its pings. */
  const session = {
    ping: (onAnswer: (error: null) => void) => down.send(() => up.send(() => onAnswer(null))),
    destroy: () => end("no answer to a ping"),
  } as unknown as Http2Session;
  const atServer: GrpcCall = {
    peer: () => ({ address: `${caller.host.address}:40000`, certificate: caller.certificate }),
    send: (framed, onTaken) => {
      if (handlers === undefined) return;
      after(0, () => onTaken(framed.length));
      down.send(() => isOver || caller.onMessage(Buffer.from(unframeMessage(framed))));
    },
    silentMs: () => unansweredPingMs(session),
    pause: () => undefined,
    resume: () => undefined,
    end: (code, details) => end(details, code),
    cut: () => end("disconnected"),
  };
  const connecting = after(5_000, endAtCaller);
  up.send(() => {
    const open = server.grpc?.methods[path];
    if (isOver || server.grpc === undefined || open === undefined) return end("refused");
    down.send(() => connecting.close());
    stopPings = keepAlive(session, server.grpc.keepaliveMs);
    handlers = open(atServer);
  });
  watchServer();
  return (message) => up.send(() => handlers?.onMessage(message));
}
