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
