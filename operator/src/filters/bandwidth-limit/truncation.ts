import { fromBinary } from "@bufbuild/protobuf";
import {
  BandwidthLimit_EnableMode,
  BandwidthLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/bandwidth_limit/v3/bandwidth_limit_pb";
import { describeRoute, type ExtensionConfig, type RequestFilter } from "../../core/ir/index.ts";
import type { FilterRegistry, FilterWarning, RouteFilterContext } from "../kit/index.ts";

/**
 * Warns if Envoy can truncate a response: an earlier filter may wait for its server while `bandwidth_limit` still
 * buffers a part. If the backend has finished by then, Envoy ends the response without that part.
 */
export function warnOfTruncation(
  limit: RequestFilter<ExtensionConfig>,
  { route: { origin }, lists }: RouteFilterContext,
  { traitsOf, shortNameOf }: FilterRegistry,
): FilterWarning | undefined {
  const requestFilters = lists.flat();
  const pausingFilter = requestFilters.slice(0, requestFilters.indexOf(limit)).find((each) => {
    const { changesMessages, changesAnyHeader } = traitsOf(each);
    return changesMessages && changesAnyHeader && (each.servers ?? []).length > 0;
  });
  if (pausingFilter === undefined) return undefined;
  if (fromBinary(BandwidthLimitSchema, limit.config.value).enableMode === BandwidthLimit_EnableMode.REQUEST)
    return undefined;
  const route = describeRoute(origin.kind, `${origin.namespace}/${origin.name}`);
  return [
    "truncation",
    `Envoy can truncate a response for ${route} if ${shortNameOf(pausingFilter.filter)} calls its server for that response; let the limit run before that filter`,
  ];
}
