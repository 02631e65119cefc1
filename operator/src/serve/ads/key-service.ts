import { type CallHandlers, frameMessage, type GrpcCall, grpcStatus } from "./grpc/index.ts";

export const jwksMethodPath = "/gatewright.v1.Keys/Fetch";

/**
 * The gRPC method by which an Envoy asks for an identity provider's JWKS, when it sees a token that the known keys do
 * not verify. The request is the provider's id, and the response its key set, both as plain text. An empty response
 * says that the fetch has failed. If the call ends without a response, Envoy fetches the keys itself.
 */
export const createJwksMethods = (fetchKeys: (id: string) => Promise<string | undefined>) => ({
  [jwksMethodPath]: (call: GrpcCall): CallHandlers => {
    let hasRequest = false;
    async function respond(id: string): Promise<void> {
      hasRequest = true;
      const keys = await fetchKeys(id);
      if (keys !== undefined) call.send(frameMessage(Buffer.from(keys)), () => undefined);
      call.end(grpcStatus.ok, "");
    }
    return {
      onMessage: (message) => void (hasRequest || respond(message.toString())),
      onEnd: () => undefined,
      answersLater: () => hasRequest,
    };
  },
});
