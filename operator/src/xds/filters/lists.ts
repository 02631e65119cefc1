// Packs and unpacks the list of filters that a route gives to an entry of the chain. Hundreds of routes can have the same
// large filter, so they share one packed list, which is unpacked once.
import { fromBinary } from "@bufbuild/protobuf";
import type { Any } from "@bufbuild/protobuf/wkt";
import { FilterChainConfigPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { deepEqual, memoize } from "../../core/lib/index.ts";
import { packAny, typeUrl } from "../../core/proto/index.ts";
import type { NamedFilter } from "../../filters/index.ts";

/** Only lists with a filter of this size are cached. Others are cheap to pack, and caching them all would waste memory. */
const minCachedFilterBytes = 16_384;

/** The last list of each large filter, by the filter's bytes. */
const packedListCache = new WeakMap<Uint8Array, { readonly filters: readonly NamedFilter[]; readonly packed: Any }>();

export function packFilterList(filters: readonly NamedFilter[]): Any {
  const large = filters.find(({ typedConfig }) => (typedConfig?.value?.length ?? 0) >= minCachedFilterBytes)
    ?.typedConfig?.value;
  const last = large && packedListCache.get(large);
  if (last && deepEqual(last.filters, filters)) return last.packed;
  const packed = packAny(FilterChainConfigPerRouteSchema, { filterChain: { filters: [...filters] } });
  if (large) packedListCache.set(large, { filters, packed });
  return packed;
}

export type ListedFilter = { readonly name: string; readonly typedConfig: Any | undefined };

const unpack = memoize(({ value }: Any) =>
  (fromBinary(FilterChainConfigPerRouteSchema, value).filterChain?.filters ?? []).map(({ name, typedConfig }) => ({
    name,
    typedConfig,
  })),
);

/** The inverse of `packFilterList`. Other configurations of an entry have no filters. */
export const unpackFilterList = (config: Any | undefined): readonly ListedFilter[] =>
  config?.typeUrl === typeUrl(FilterChainConfigPerRouteSchema) ? unpack(config) : [];
