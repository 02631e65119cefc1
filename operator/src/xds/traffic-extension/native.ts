// Builds the per-route configuration (overrides) of dynamic modules, which we call native code.
import type { Any } from "@bufbuild/protobuf/wkt";
import { DynamicModuleFilterPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/dynamic_modules/v3/dynamic_modules_pb";
import { buildSuffix, type NativeCode, type Route } from "../../core/ir/index.ts";
import { dynamicModuleFields } from "../native/index.ts";
import { packAny } from "../../core/proto/index.ts";

/**
 * The name of a dynamic module's filter, by which it finds a route's configuration. It contains the file's hash, so
 * that one build of a module never gets a route's configuration that another build has parsed.
 */
export const moduleFilterName = (extension: string, { file }: NativeCode): string => extension + buildSuffix(file);

export const buildOverrides = ({ overrides }: Route): Readonly<Record<string, Any>> | undefined =>
  overrides &&
  Object.fromEntries(
    overrides.flatMap(({ extension, config, filterName, builds }) =>
      builds.map((code) => [
        moduleFilterName(extension, code),
        packAny(
          DynamicModuleFilterPerRouteSchema,
          dynamicModuleFields({ ...code, config, filterName: filterName ?? code.filterName }),
        ),
      ]),
    ),
  );
