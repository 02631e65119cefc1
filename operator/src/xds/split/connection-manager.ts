// Switches an HttpConnectionManager to scoped routes (SRDS), for a large route table that is split by host into parts.
// Our own dynamic module (the key module) writes the part's key into a header.
import { create } from "@bufbuild/protobuf";
import { DynamicModuleEarlyHeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/early_header_mutation/dynamic_modules/v3/dynamic_modules_pb";
import {
  type HttpConnectionManager,
  HttpConnectionManagerSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { partKeys, type RouteTable, routeTablePartName } from "../../core/ir/index.ts";
import { adsConfigSource, packAny } from "../../core/proto/index.ts";
import { checkEntries } from "./host-checks.ts";
import { keyHeader, keyModuleName, keyModulePath } from "./key-module.ts";
import { scopeCollectionName } from "./scopes.ts";

/** Matches Envoy's errors if it lacks the module's file, cannot load it, or has no such kind of module. */
export const keyModuleErrorPattern = new RegExp(`${keyModuleName}|early[_ ]?header[_ ]?mutation`, "i");

/** What a filter chain must know of its split route table. */
export type ScopedRoutes = { readonly firstPart: string; readonly keyModuleFolder: string };

export const scopedRoutesOf = ({ name, split }: RouteTable): ScopedRoutes | undefined =>
  split && {
    firstPart: routeTablePartName(name, partKeys[split.parts][0] ?? ""),
    keyModuleFolder: split.keyModuleFolder,
  };

export function withScopedRoutes(
  manager: HttpConnectionManager,
  { firstPart, keyModuleFolder }: ScopedRoutes,
): HttpConnectionManager {
  const file = { specifier: { case: "filename", value: keyModulePath(keyModuleFolder) } } as const;
  const module = packAny(DynamicModuleEarlyHeaderMutationSchema, {
    dynamicModuleConfig: { module: { specifier: { case: "local", value: file } }, doNotClose: true },
  });
  const key = { name: keyHeader, extractType: { case: "index", value: 0 } } as const;
  const added = create(HttpConnectionManagerSchema, {
    earlyHeaderMutationExtensions: [{ name: keyModuleName, typedConfig: module }],
    httpFilters: checkEntries(),
    routeSpecifier: {
      case: "scopedRoutes",
      value: {
        name: "parts",
        scopeKeyBuilder: { fragments: [{ type: { case: "headerValueExtractor", value: key } }] },
        rdsConfigSource: adsConfigSource(),
        configSpecifier: {
          case: "scopedRds",
          value: { scopedRdsConfigSource: adsConfigSource(), srdsResourcesLocator: scopeCollectionName(firstPart) },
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
