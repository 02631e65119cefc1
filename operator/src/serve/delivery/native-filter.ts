import { create } from "@bufbuild/protobuf";
import { type Any, anyPack, StringValueSchema } from "@bufbuild/protobuf/wkt";
import { DynamicModuleFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/dynamic_modules/v3/dynamic_modules_pb";
import { DynamicModuleNetworkFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/dynamic_modules/v3/dynamic_modules_pb";
import type { NativeCode } from "../../core/ir/index.ts";
import type { ReadyModule, WantedModule } from "../../modules/index.ts";
import { formatReference, mirrorCluster, type ModuleReference } from "./reference.ts";

/** A dynamic module with the settings of its order. */
export type Build = ModuleReference &
  Pick<ReadyModule, "startsThreads"> & { readonly use: "http" | "network"; readonly settings: string };

export const buildOf = (reference: ModuleReference, { request, settings = "{}" }: WantedModule): Build => ({
  ...reference,
  use: request.use,
  settings,
});

/** The filter for a probe, or in place of a later build. */
export function buildNativeFilter(build: Build): Any {
  const { filterName, config, doNotClose, loadGlobally }: Omit<NativeCode, "file"> = JSON.parse(build.settings);
  const httpUpstreamType = { case: "cluster", value: mirrorCluster } as const;
  const httpUri = { uri: formatReference(build), httpUpstreamType, timeout: { seconds: 30n } };
  const specifier = { case: "remote", value: { httpUri, sha256: build.sha256 } } as const;
  const fields = {
    dynamicModuleConfig: {
      module: { specifier },
      nackOnCacheMiss: true,
      doNotClose: doNotClose || build.startsThreads === true,
      loadGlobally,
    },
    filterName,
    filterConfig: anyPack(StringValueSchema, create(StringValueSchema, { value: config })),
  };
  const schema = build.use === "http" ? DynamicModuleFilterSchema : DynamicModuleNetworkFilterSchema;
  return anyPack(schema, create(schema, fields));
}
