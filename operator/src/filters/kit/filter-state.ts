import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_filter_state/v3/set_filter_state_pb";
import { packAny } from "../../core/proto/index.ts";
import type { NamedFilter } from "./filter.ts";
import { textFormat } from "./messages.ts";

/**
 * A filter that stores a text in the request's filter state. `key` must begin with `gatewright.`, which HTTPFilters
 * cannot write.
 */
export const storeFilterState = (key: string, text: string): NamedFilter =>
  buildSetFilterState({ [key]: text.replaceAll("%", "%%") });

/** Stores the results of Envoy's format strings with the request, by key. Each format can read the keys before it. */
export function buildSetFilterState(
  formats: Readonly<Record<string, string>>,
  { omitEmptyValues = false, clearRouteCache = false } = {},
): NamedFilter {
  const onRequestHeaders = Object.entries(formats).map(([key, format]) => {
    const value = { case: "formatString", value: { format: textFormat(format), omitEmptyValues } } as const;
    return { key: { case: "objectKey", value: key }, factoryKey: "envoy.string", value } as const;
  });
  return {
    name: "envoy.filters.http.set_filter_state",
    typedConfig: packAny(ConfigSchema, { onRequestHeaders, clearRouteCache }),
  };
}
