// Types and helpers for the entries of Envoy's `http_filters`, and for their `typed_per_filter_config`.
import type { DescMessage } from "@bufbuild/protobuf";
import type { Any } from "@bufbuild/protobuf/wkt";
import { FilterConfigSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { FilterChainConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_filter_state/v3/set_filter_state_pb";
import type { HttpFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { AccessLog, HttpConnectionManager } from "../../core/ir/index.ts";
import { buildRespond, type NamedFilter } from "../../filters/index.ts";
import { adsConfigSource, type Init, packAny, typeUrl } from "../../core/proto/index.ts";
import { typedFilter } from "../typed-config.ts";
import type { LimitInstance } from "./limits.ts";

export type HttpFilterInit = Init<typeof HttpFilterSchema>;

export type ChainSettings = HttpConnectionManager & {
  readonly hasExactName?: boolean;
  /** Whether the chain has the entries of the fast path, which save CPU. */
  readonly isFast?: boolean;
  readonly accessLog?: AccessLog | undefined;
};

/**
 * Builds the chain entries for one row of `chainOrder` in `order.ts`. They must not depend on routes, HTTPFilters or
 * filters of listeners: open connections keep their original chain but still get new routes.
 */
export type ChainBuilder = (http: ChainSettings, listener: string) => readonly HttpFilterInit[];

/** An entry that does nothing unless a route or a virtual host configures it. */
export const disabledEntry = (name: string, value: Any): HttpFilterInit => ({
  ...typedFilter(name, value),
  disabled: true,
});

/** An entry that returns 400 to the requests that have these headers. */
export const badRequestEntry = (name: string, headers: Parameters<typeof buildRespond>[1]): HttpFilterInit =>
  typedFilter(name, buildRespond({ status: 400 }, headers).typedConfig ?? {});

/** An entry whose configuration comes by ECDS, in the resource of its name. */
export const ecdsEntry = (name: string, schema: DescMessage = FilterChainConfigSchema): HttpFilterInit => ({
  name,
  configType: {
    case: "configDiscovery",
    value: { configSource: adsConfigSource(), typeUrls: [typeUrl(schema)] },
  },
});

/** Configuration of chain entries, by their names, for a route or a virtual host. */
export type FilterConfigs = Readonly<Record<string, Any>>;

/**
 * Filters placed in the chain: the `configs` for a route or virtual host, and the `limits` that these refer to, which
 * must be added to the route table.
 */
export type PlacedFilters = { readonly configs: FilterConfigs; readonly limits: readonly LimitInstance[] };

export const mergePlacedFilters = (...parts: readonly PlacedFilters[]): PlacedFilters => ({
  configs: Object.fromEntries(parts.flatMap(({ configs }) => Object.entries(configs))),
  limits: parts.flatMap(({ limits }) => limits),
});

/** Enables an entry without configuring it. */
export const enabledEntryConfig = packAny(FilterConfigSchema, { config: {} });

export const disabledEntryConfig = packAny(FilterConfigSchema, { disabled: true });

export const noOpFilter = (name = "envoy.filters.http.set_filter_state"): NamedFilter => ({
  name,
  typedConfig: noOpConfig,
});

const noOpConfig = packAny(ConfigSchema, {});
