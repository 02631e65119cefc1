export {
  /** @deprecated */ adsConfigSource,
  /** @deprecated */ encode,
  /** @deprecated */ type Init,
  /** @deprecated */ messageToJson,
  /** @deprecated */ packAny,
  /** @deprecated */ protoRegistry,
  /** @deprecated */ typeNameOf,
  /** @deprecated */ typeUrl,
  /** @deprecated */ unpackAny,
  /** @deprecated */ type Unpacked,
} from "../core/proto/index.ts";
