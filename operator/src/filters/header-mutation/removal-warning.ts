// Warns if a `header_mutation` removes an identity header that an earlier authentication filter has set.
import { fromBinary } from "@bufbuild/protobuf";
import { HeaderMutationPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_mutation/v3/header_mutation_pb";
import { type ExtensionConfig, keyOfOrigin, type RequestFilter } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { matchesString } from "../../core/replay/index.ts";
import { type FilterRegistry, type FilterWarning, type RouteFilterContext, setsTrustedHeaders } from "../kit/index.ts";

const actionsOf = memoize((bytes: Uint8Array) =>
  (fromBinary(HeaderMutationPerRouteSchema, bytes).mutations?.requestMutations ?? []).map(({ action }) => action),
);

/** Whether the filter removes a header, and neither copies nor replaces it. */
function discardsHeader({ value: bytes }: ExtensionConfig, header: string): boolean {
  const actions = actionsOf(bytes);
  const written = actions.flatMap((each) => (each.case === "append" ? (each.value.header ?? []) : []));
  return (
    !written.some(({ key, value }) => key.toLowerCase() === header || value.toLowerCase().includes(header)) &&
    actions.some((each) =>
      each.case === "removeOnMatch"
        ? each.value.keyMatcher && matchesString(each.value.keyMatcher, header)
        : each.case === "remove" && each.value.toLowerCase() === header,
    )
  );
}

/** The filter was probably meant to remove a client's copy. If both have the same target, the removal runs last. */
export function warnOfRemoval(
  filter: RequestFilter<ExtensionConfig>,
  { lists }: RouteFilterContext,
  { headersOf, traitsOf }: FilterRegistry,
): FilterWarning | undefined {
  const isOfService = lists.at(-1)?.includes(filter);
  if (!filter.isTargeting && !isOfService) return undefined;
  const all = lists.flat();
  const earlier = all.slice(0, all.indexOf(filter));
  for (const [index, authFilter] of earlier.entries()) {
    if (!setsTrustedHeaders(traitsOf(authFilter)) || authFilter.origin?.namespace !== filter.origin?.namespace)
      continue;
    const isUsed = (name: string) => earlier.slice(index + 1).some((each) => headersOf(each)?.reads(name));
    const header = headersOf(authFilter)?.writes.find(
      (name) => name !== "authorization" && name !== "cookie" && discardsHeader(filter.config, name) && !isUsed(name),
    );
    if (header !== undefined)
      return [
        "removed-identity",
        `this filter runs after HTTPFilter ${keyOfOrigin(authFilter.origin)} and removes its header ${header}, so no backend gets the header; delete the removal, since that filter already removes a client's copy`,
      ];
  }
  return undefined;
}
