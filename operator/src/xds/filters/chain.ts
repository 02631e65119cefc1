import type { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import type { HttpFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { HttpConnectionManager } from "../../core/ir/index.ts";
import type { Init } from "../init.ts";

export type HttpFilterInit = Init<typeof HttpFilterSchema>;

/** A filter with its name in Envoy, for a place in the chain. */
export type NamedFilter = Init<typeof TypedExtensionConfigSchema>;

/**
 * Gives the chain entries of one row of the order table. They must not depend on routes, HTTPFilters or filters of
 * listeners: open connections keep their original chain but still get new routes.
 */
export type ChainBuilder = (http: HttpConnectionManager, listener: string) => readonly HttpFilterInit[];
