import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { AsyncDataSourceSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { ModuleFile } from "../../core/ir/index.ts";
import type { Init } from "../../core/proto/index.ts";

/** Where Envoy downloads a module. For Envoys that have an agent, this is replaced with a local file. */
export const buildModuleFile = ({ url, cluster, sha256 }: ModuleFile): Init<typeof AsyncDataSourceSchema> => ({
  specifier: {
    case: "remote",
    value: {
      httpUri: { uri: url, httpUpstreamType: { case: "cluster", value: cluster }, timeout: durationFromMs(30_000) },
      sha256,
    },
  },
});
