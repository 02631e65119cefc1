// The gRPC client with which the agent, an Envoy's sidecar, reaches the operator.
import { Client, type ClientDuplexStream, credentials } from "@grpc/grpc-js";
import { trustAnchorsOf } from "../../core/lib/index.ts";
import { jwksMethodPath } from "../ads/index.ts";
import type { OperatorAccess } from "../delivery/index.ts";

export type ByteStream = ClientDuplexStream<Buffer, Buffer>;

export type OperatorClient = {
  readonly open: (method: string, onMessage: (message: Buffer) => void) => ByteStream;
  readonly close: () => void;
};

const identity = (bytes: Buffer): Buffer => bytes;

/**
 * Connects to the operator. There is one connection, so that all its streams reach the same replica. `onEnd` is called
 * for each stream that ends.
 */
export function connectToOperator(
  { address, servername, ca, key, cert }: OperatorAccess,
  onEnd: (reason: string) => void,
): OperatorClient {
  const client = new Client(address, credentials.createSsl(trustAnchorsOf(ca), key, cert), {
    "grpc.ssl_target_name_override": servername,
    "grpc.max_receive_message_length": -1,
    // Keepalive pings detect that the operator's machine has died, which would not close the connection.
    "grpc.keepalive_time_ms": 30_000,
    "grpc.keepalive_timeout_ms": 5_000,
    // The agent does not retry: it ends Envoy's stream, and Envoy decides when to reconnect.
    "grpc.enable_retries": 0,
    "grpc.use_local_subchannel_pool": 1,
    "grpc.service_config_disable_resolution": 1,
    "grpc.enable_http_proxy": 0,
    "grpc.enable_channelz": 0,
  });
  const streams: ByteStream[] = [];
  return {
    open: (method, onMessage) => {
      const stream = client.makeBidiStreamRequest(method, identity, identity);
      stream.on("data", onMessage);
      stream.on("error", (error) => onEnd(error.message));
      stream.on("end", () => onEnd("the operator closed the stream"));
      streams.push(stream);
      return stream;
    },
    close: () => {
      for (const stream of streams) stream.cancel();
      client.close();
    },
  };
}

/** The timeout of a request to the operator, which is as long as Envoy waits for the response. */
const timeoutMs = 4_000;

/** Forwards Envoy's request for an identity provider's JWKS to the operator. Undefined if it does not respond. */
export async function fetchJwksFromOperator(access: () => OperatorAccess, id: string): Promise<string | undefined> {
  const { promise, resolve } = Promise.withResolvers<string | undefined>();
  const giveUp = () => resolve(undefined);
  const timer = setTimeout(giveUp, timeoutMs);
  let operator: OperatorClient | undefined;
  try {
    operator = connectToOperator(access(), giveUp);
    operator.open(jwksMethodPath, (keys) => resolve(keys.toString())).write(Buffer.from(id));
    return await promise;
  } catch {
    // Unreadable certificates need no report here, because the xDS stream reports them.
    return undefined;
  } finally {
    clearTimeout(timer);
    operator?.close();
  }
}
