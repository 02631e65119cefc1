// Switches an HttpConnectionManager to scoped routes (SRDS), for a large route table that is split by host into parts.
// Our own dynamic module (the key module) writes the part's key into a header.
import { create } from "@bufbuild/protobuf";
import { DynamicModuleEarlyHeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/early_header_mutation/dynamic_modules/v3/dynamic_modules_pb";
import {
  type HttpConnectionManager,
  HttpConnectionManagerSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { adsConfigSource, packAny } from "../../core/proto/index.ts";
import { editCheckEntry } from "./edit-check.ts";
import { hostCheckEntry } from "./host-check.ts";
import { keyHeader, keyModuleName, keyModulePath } from "./key-module.ts";
import { scopeCollectionName } from "./scopes.ts";

/** Matches Envoy's errors if it lacks the module's file, cannot load it, or has no such kind of module. */
export const keyModuleErrorPattern = new RegExp(`${keyModuleName}|early[_ ]?header[_ ]?mutation`, "i");

/** `table` is the key of the route table. */
export function withScopedRoutes(
  manager: HttpConnectionManager,
  table: string,
  keyModuleFolder: string,
): HttpConnectionManager {
  const file = { specifier: { case: "filename", value: keyModulePath(keyModuleFolder) } } as const;
  const module = packAny(DynamicModuleEarlyHeaderMutationSchema, {
    dynamicModuleConfig: { module: { specifier: { case: "local", value: file } }, doNotClose: true },
  });
  const key = { name: keyHeader, extractType: { case: "index", value: 0 } } as const;
  const added = create(HttpConnectionManagerSchema, {
    earlyHeaderMutationExtensions: [{ name: keyModuleName, typedConfig: module }],
    httpFilters: [hostCheckEntry(), editCheckEntry()],
    routeSpecifier: {
      case: "scopedRoutes",
      value: {
        name: "parts",
        scopeKeyBuilder: { fragments: [{ type: { case: "headerValueExtractor", value: key } }] },
        rdsConfigSource: adsConfigSource(),
        configSpecifier: {
          case: "scopedRds",
          value: { scopedRdsConfigSource: adsConfigSource(), srdsResourcesLocator: scopeCollectionName(table) },
        },
      },
    },
  });
  return {
    ...manager,
    routeSpecifier: added.routeSpecifier,
    earlyHeaderMutationExtensions: [...manager.earlyHeaderMutationExtensions, ...added.earlyHeaderMutationExtensions],
    // The checks are the last filters before the router.
    httpFilters: manager.httpFilters.toSpliced(-1, 0, ...added.httpFilters),
  };
}
