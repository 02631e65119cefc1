export {
  /** @deprecated */ allocateFrame,
  /** @deprecated */ type Call,
  /** @deprecated */ type CallHandlers,
  /** @deprecated */ createGrpcServer,
  /** @deprecated */ type FindFile,
  /** @deprecated */ frameMessage,
  /** @deprecated */ type GrpcServer,
  /** @deprecated */ type Peer,
  /** @deprecated */ status,
  /** @deprecated */ type TlsCredentials,
  /** @deprecated */ type TlsMaterial,
  /** @deprecated */ unframeMessage,
} from "../serve/ads/grpc/index.ts";
