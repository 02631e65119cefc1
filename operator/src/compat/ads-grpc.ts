// Keeps the released import path `ads/grpc` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ allocateFrame,
  /** @deprecated */ type GrpcCall as Call,
  /** @deprecated */ type CallHandlers,
  /** @deprecated */ createGrpcServer,
  /** @deprecated */ type FindFile,
  /** @deprecated */ frameMessage,
  /** @deprecated */ type GrpcServer,
  /** @deprecated */ type GrpcPeer as Peer,
  /** @deprecated */ grpcStatus as status,
  /** @deprecated */ type TlsCredentials,
  /** @deprecated */ type TlsMaterial,
  /** @deprecated */ unframeMessage,
} from "../serve/ads/grpc/index.ts";
