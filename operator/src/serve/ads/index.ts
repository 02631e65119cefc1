export type { ConnectedEnvoy } from "./connected-envoys.ts";
export { fieldsAt, stringFieldAt } from "./encoded-fields.ts";
export {
  type CallHandlers,
  createGrpcServer,
  frameMessage,
  type GrpcCall,
  type GrpcPeer,
  grpcStatus,
  unframeMessage,
} from "./grpc/index.ts";
export { substitutedSuffix } from "./client-version.ts";
export { createJwksMethods, jwksMethodPath } from "./key-service.ts";
export { createLogService, type LogService } from "./log-service.ts";
export type { PolicyStream, StreamPolicy } from "./policy.ts";
export type { Relay, RelayClient, Relayed } from "./relay.ts";
export type { ClientNode } from "./request-decoding.ts";
export { adsMethodPath, adsMethods } from "./request.ts";
export { removeStaleSocket } from "./unix-socket.ts";
export type { ResourceChange } from "./resource.ts";
export { resourceTypes, type ResourceType } from "./resource-types.ts";
export {
  type AdsClient,
  type AdsServer,
  type AdsServerOptions,
  type Authorization,
  type AuthorizeRequest,
  createAdsServer,
  type EnvoyListing,
} from "./server.ts";
export type { PerClientSecrets, SecretsClient } from "./own-secrets.ts";
