// Keeps the released import path `xds/proto` working for existing programs. The operator does not use it.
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
