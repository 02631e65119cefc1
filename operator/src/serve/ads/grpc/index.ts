export type { CallHandlers, GrpcCall, GrpcPeer } from "./call.ts";
export type { TlsCredentials } from "./credentials.ts";
export { allocateFrame, frameMessage, unframeMessage } from "./framing.ts";
export type { FindFile } from "./send-file.ts";
export { createGrpcServer, type GrpcServer } from "./server.ts";
export { grpcStatus } from "./status.ts";
