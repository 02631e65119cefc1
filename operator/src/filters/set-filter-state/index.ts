import {
  type FilterStateValue,
  FilterStateValue_SharedWithUpstream,
  FilterStateValueSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/common/set_filter_state/v3/value_pb";
import { ConfigSchema as SetFilterStateSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_filter_state/v3/set_filter_state_pb";
import { type FilterReplay, formatterOf, unknownValue, unpack } from "../../core/replay/index.ts";
import { checkEach, envoyFilter, reroutingUnsupportedMessage } from "../kit/index.ts";

const stringFactory = "envoy.string";

function formatOf({ value }: FilterStateValue): string | undefined {
  const format = value.value?.format;
  const text = format?.case === "textFormatSource" ? format.value.specifier.value : undefined;
  return typeof text === "string" ? text : undefined;
}

const replay: FilterReplay = (config, request) => {
  for (const each of unpack(SetFilterStateSchema, config).onRequestHeaders) {
    const text = formatOf(each);
    if (text !== undefined) request.filterState.set(each.key.value ?? "", formatterOf(request)(text) ?? unknownValue);
  }
  return {};
};

export const setFilterState = envoyFilter({
  name: "envoy.filters.http.set_filter_state",
  does: "stores a string with the request, for access logs and other filters",
  reason: "stores only strings, and cannot write the keys that Envoy or Gatewright act on",
  byDefault: true,
  traits: { isInstant: true },
  perRoute: SetFilterStateSchema,
  setsMetadata: ({ onRequestHeaders }, { namespace, key }) =>
    namespace === undefined && onRequestHeaders.some((each) => each.key.value === key),
  requestFormatsOf: ({ onRequestHeaders }) => onRequestHeaders.flatMap((each) => formatOf(each) ?? []),
  checks: [
    checkEach(SetFilterStateSchema, ({ clearRouteCache, onRequestHeaders }, report) => {
      if (clearRouteCache) report(["clear_route_cache"], reroutingUnsupportedMessage, "NotSupported");
      if (onRequestHeaders.length === 0) report(["on_request_headers"], "is missing", "MissingField");
    }),
    // Users must not write Envoy's own keys, which select hosts, server names, and the backend certificates that Envoy
    // accepts.
    checkEach(FilterStateValueSchema, ({ key, value, factoryKey, sharedWithUpstream }, report) => {
      if (key.case === "objectKey" && /^(envoy|gatewright)\b/i.test(key.value))
        report(["object_key"], "may not begin with envoy or gatewright", "NotSupported");
      if (factoryKey !== stringFactory) report(["factory_key"], `must be ${stringFactory}`, "NotSupported");
      if (value.case === undefined) report(["format_string"], "is missing", "MissingField");
      if (sharedWithUpstream !== FilterStateValue_SharedWithUpstream.NONE)
        report(
          ["shared_with_upstream"],
          "is not supported: each value would need its own backend connections",
          "NotSupported",
        );
    }),
  ],
  replay,
});
