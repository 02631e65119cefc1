// Lets one operator replica ask another by gRPC whether its view of the cluster (its watch cache) is current. A replica
// that is cut off from the API server asks at the address to which its Envoys would reconnect.
import { connect } from "node:http2";
import { isReplicaCertificate, type OperatorIdentity } from "../cluster/identity/index.ts";
import { trustAnchorsOf } from "../core/lib/index.ts";
import { type CallHandlers, frameMessage, type GrpcCall, grpcStatus } from "../serve/ads/index.ts";

export type PeerAddress = {
  /** In the form `host:port`. */
  readonly address: string;
  /** The name in the operator's certificate. */
  readonly servername: string;
};

const timeoutMs = 3_000;

/** Whether the replica that a new connection to this address reaches has a current view. It may be this replica. */
export async function isPeerViewCurrent(
  { address, servername }: PeerAddress,
  identity: Pick<OperatorIdentity, "bundle" | "replicaCertificate">,
): Promise<boolean> {
  const { certificate, privateKey } = await identity.replicaCertificate();
  const tls = { servername, ca: trustAnchorsOf(identity.bundle()), cert: certificate, key: privateKey.reveal() };
  const session = connect(`https://${address}`, tls);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const fail = () => resolve(false);
  const timer = setTimeout(fail, timeoutMs);
  session.on("error", fail).on("close", fail);
  // After a TLS alert, Node never closes the socket.
  session.on("connect", (_, socket) => socket.on("error", () => socket.destroy()));
  session
    .request({ ":method": "POST", ":path": isCurrentMethodPath, "content-type": "application/grpc" })
    .on("trailers", (trailers) => resolve(trailers["grpc-status"] === "0"))
    .on("error", fail)
    .on("close", fail)
    .end(frameMessage(Buffer.alloc(0)))
    .resume();
  return await promise.finally(() => {
    clearTimeout(timer);
    session.destroy();
  });
}

export const isCurrentMethodPath = "/gatewright.v1.Replica/IsCurrent";

/** The server's side. The gRPC status is the result. */
export const peerViewHandlers = (isCurrent: () => boolean) => ({
  [isCurrentMethodPath]: (call: GrpcCall): CallHandlers => ({
    onMessage: () => {
      if (!isReplicaCertificate(call.peer().certificate?.subjectaltname))
        call.end(grpcStatus.permissionDenied, "only for replicas");
      else call.end(isCurrent() ? grpcStatus.ok : grpcStatus.unavailable, "");
    },
    onEnd: () => undefined,
  }),
});
