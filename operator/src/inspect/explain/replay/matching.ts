// Simulates, for `explain`, Envoy's xDS matchers and the marker filters that implement a filter's `except`. A marker
// filter sets filter state (a mark), by which a later matcher skips the excepted filter.
import type { Any } from "@bufbuild/protobuf/wkt";
import { ActionSchema } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_filter_state/v3/set_filter_state_pb";
import { FilterStateInputSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import { HttpRequestHeaderMatchInputSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/http_inputs_pb";
import type { Matcher } from "@gatewright/crd-types/proto/xds/type/matcher/v3/matcher_pb";
import {
  isAnyOfType,
  matchesPredicate,
  type ReplayEvent,
  type ReplayRequest,
  selectAction,
  unpack,
} from "../../../core/replay/index.ts";
import { skipDecisionMetadataKey } from "../../../filters/index.ts";
import type { JsonObject } from "@bufbuild/protobuf";

type MatcherRun = {
  readonly request: ReplayRequest;
  readonly events: ReplayEvent[];
  readonly reselect?: () => void;
  readonly flags?: JsonObject | undefined;
};

/** The action that a matcher selects. If the client's address is unknown, we assume that no exception lists it. */
export const evaluateMatcher = (matcher: Matcher | undefined, { request, events }: MatcherRun): Any | undefined =>
  selectAction(
    matcher,
    (input) =>
      isAnyOfType(HttpRequestHeaderMatchInputSchema, input)
        ? request.headers.get(unpack(HttpRequestHeaderMatchInputSchema, input).headerName)?.join()
        : request.filterState.get(unpack(FilterStateInputSchema, input).key),
    (predicate) => {
      const result = matchesPredicate(predicate, request);
      if (result === undefined) events.push(unknownClientEvent);
      return result === true;
    },
  );

const unknownClientEvent: ReplayEvent = {
  label: "or",
  on: "client",
  text: "the next filter is skipped, if its except lists the client's address (see --from)",
};

/** Runs a marker filter: it evaluates an exception, sets filter state, or clears the route cache. */
export function runMarkerFilter(name: string, filter: Any, run: MatcherRun): void {
  const { filterState } = run.request;
  const isRbacDecision = isAnyOfType(RBACSchema, filter);
  if (isRbacDecision)
    filterState.set(
      skipDecisionMetadataKey,
      unpack(ActionSchema, evaluateMatcher(unpack(RBACSchema, filter).shadowMatcher, run)).name,
    );
  else
    for (const { key, value } of unpack(ConfigSchema, filter).onRequestHeaders) {
      const format = value.value?.format;
      const text = format?.case === "textFormatSource" ? String(format.value.specifier.value) : "";
      const resolveFormatCommand = (_: string, source: string) =>
        filterState.get(source) ?? (run.flags?.[source.replace(/^ROUTE:.*:/, "")] === "true" ? "true" : "-");
      filterState.set(key.value ?? "", text.replaceAll(/%\w+\((.*?)(?::PLAIN)?\)%/g, resolveFormatCommand));
    }
  if (!isRbacDecision && unpack(ConfigSchema, filter).clearRouteCache) run.reselect?.();
  if (filterState.get(isRbacDecision ? skipDecisionMetadataKey : name) === "true")
    run.events.push({ label: "filter", text: "a filter is skipped", filter, name });
}
