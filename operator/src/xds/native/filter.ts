// Builds the Envoy filters that load a dynamic module (native code).
import { type Any, StringValueSchema } from "@bufbuild/protobuf/wkt";
import { DynamicModuleFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/dynamic_modules/v3/dynamic_modules_pb";
import { DynamicModuleNetworkFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/dynamic_modules/v3/dynamic_modules_pb";
import type { NativeCode } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { buildModuleFile } from "./module-file.ts";

/** The fields that HTTP filters, network filters and routes have in common. */
export const dynamicModuleFields = ({ file, filterName, config, doNotClose, loadGlobally }: NativeCode) => ({
  // Without nackOnCacheMiss, Envoy accepts a module that it does not have and serves without it.
  dynamicModuleConfig: { module: buildModuleFile(file), nackOnCacheMiss: true, doNotClose, loadGlobally },
  filterName,
  filterConfig: packAny(StringValueSchema, { value: config }),
});

export const buildNativeFilter = (code: NativeCode, use: "http" | "network" = "http"): Any =>
  packAny(use === "http" ? DynamicModuleFilterSchema : DynamicModuleNetworkFilterSchema, dynamicModuleFields(code));
