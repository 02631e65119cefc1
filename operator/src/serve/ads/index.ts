export type { Attendee } from "./attendance.ts";
export { fieldsAt, textAt } from "./encoded-fields.ts";
export {
  type Call,
  type CallHandlers,
  createGrpcServer,
  frameMessage,
  type Peer,
  status,
  type TlsCredentials,
  unframeMessage,
} from "./grpc/index.ts";
export { substitutedSuffix } from "./have.ts";
export { keyMethods, keysMethod } from "./key-service.ts";
export { createLogService, type LogService } from "./log-service.ts";
export type { Policy, PolicyStream } from "./policy.ts";
export type { Relay, RelayClient, Relayed } from "./relay.ts";
export type { Node } from "./request-decoding.ts";
export { methodPaths } from "./service.ts";
export { removeStaleSocket } from "./unix-socket.ts";
export type { AdsCounters, TypeCounters } from "./counters.ts";
export type { Resource, ResourceChange, Answer } from "./resource.ts";
export { resourceTypes, type ResourceType } from "./resource-types.ts";
export {
  type AdsClient,
  type AdsServer,
  type AdsServerOptions,
  type Attendance,
  type Authorization,
  type AuthorizeRequest,
  type ConnectionEvent,
  createAdsServer,
} from "./server.ts";
export type { Protocol } from "./stream.ts";
export type { OwnSecrets, SecretsClient } from "./own-secrets.ts";
