import { fromBinary } from "@bufbuild/protobuf";
import {
  BandwidthLimit_EnableMode,
  BandwidthLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/bandwidth_limit/v3/bandwidth_limit_pb";
import { describeRoute, type ExtensionConfig, type RequestFilter } from "../../core/ir/index.ts";
import type { FilterPassage, FilterWarning, OtherFilters } from "../kit/index.ts";

/**
 * Warns if an earlier filter may wait for its server while the limit still holds a part of the response. If the backend
 * has finished by then, Envoy ends the response with the part that it has passed on so far.
 */
export function warnOfTruncation(
  limit: RequestFilter<ExtensionConfig>,
  { route: { origin }, lists }: FilterPassage,
  { traitsOf, shortNameOf }: OtherFilters,
): FilterWarning | undefined {
  const all = lists.flat();
  const waiting = all.slice(0, all.indexOf(limit)).find((each) => {
    const { changesMessages, changesAnyHeader } = traitsOf(each);
    return changesMessages && changesAnyHeader && (each.servers ?? []).length > 0;
  });
  if (waiting === undefined) return undefined;
  if (fromBinary(BandwidthLimitSchema, limit.config.value).enableMode === BandwidthLimit_EnableMode.REQUEST)
    return undefined;
  const route = describeRoute(origin.kind, `${origin.namespace}/${origin.name}`);
  return [
    "truncation",
    `Envoy can truncate a response for ${route} if ${shortNameOf(waiting.filter)} calls its server for that response; let the limit run before that filter`,
  ];
}
