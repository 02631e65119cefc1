import { type Any, StringValueSchema } from "@bufbuild/protobuf/wkt";
import {
  DynamicModuleFilterPerRouteSchema,
  DynamicModuleFilterSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/dynamic_modules/v3/dynamic_modules_pb";
import { buildSuffix, type NativeCode, type Route } from "../../core/ir/index.ts";
import { packAny } from "../proto/index.ts";
import { buildModuleFile } from "./module-file.ts";

/** The fields that HTTP filters, network filters and routes have in common. */
export const buildNative = ({ file, filterName, config, doNotClose, loadGlobally }: NativeCode) => ({
  // Without nackOnCacheMiss, Envoy accepts a module that it does not have and serves without it.
  dynamicModuleConfig: { module: buildModuleFile(file), nackOnCacheMiss: true, doNotClose, loadGlobally },
  filterName,
  filterConfig: packAny(StringValueSchema, { value: config }),
});

export const buildNativeFilter = (code: NativeCode): Any => packAny(DynamicModuleFilterSchema, buildNative(code));

/** A module finds a route's configuration by its filter's name. With the hash in it, no build gets a pointer that another one made. */
export const nativeName = (extension: string, { file }: NativeCode): string => extension + buildSuffix(file);

export const buildOverrides = ({ overrides }: Route): Readonly<Record<string, Any>> | undefined =>
  overrides &&
  Object.fromEntries(
    overrides.flatMap(({ extension, config, filterName, builds }) =>
      builds.map((code) => [
        nativeName(extension, code),
        packAny(
          DynamicModuleFilterPerRouteSchema,
          buildNative({ ...code, config, filterName: filterName ?? code.filterName }),
        ),
      ]),
    ),
  );
