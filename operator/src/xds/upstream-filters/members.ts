// Builds the upstream HTTP filters of a failover cluster. Its members are the clusters of a primary and its failover
// backends. Envoy runs only the filters of the cluster that a route names, not those of the member that it picks. So a
// failover cluster has the filters of all members, and each runs only for the endpoints that have its member's label:
// xds/clusters/failover.ts.
import { SkipFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/common/matcher/action/v3/skip_action_pb";
import { ExtensionWithMatcherSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import type { FailoverMember } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import {
  buildRequestHeaderMutation,
  buildScript,
  headerUseOf,
  luaFiles,
  type Mutation,
  type NamedFilter,
  removeHeader,
  writeHeader,
} from "../../filters/index.ts";
import { headerIs, matcherAction, matcherWhen, notPredicate, type Predicate } from "../filters/index.ts";

/** The metadata of a member's endpoints. */
export const labelMetadata = (label: string) => ({ filterMetadata: { gatewright: { backend: label } } });

/** Matchers cannot read an endpoint's metadata, so this header carries the label while the filters run. */
const labelHeaderName = "x-gatewright-backend";

/** The header with the label of the endpoint that Envoy has chosen. */
export const labelHeader = { key: labelHeaderName, value: "%UPSTREAM_METADATA(gatewright:backend)%" };

const labelMutationFilter = (...mutations: Mutation[]) =>
  buildRequestHeaderMutation(mutations, "gatewright.backend_label");

const removeLabel = removeHeader(labelHeaderName);
const addLabel = writeHeader(labelHeaderName, labelHeader.value);

/** Wraps a filter of a cluster, so that the requests which match the predicate skip it. */
export const skipFilterIf = (predicate: Predicate, filter: NamedFilter): NamedFilter => ({
  name: filter.name ?? "",
  typedConfig: packAny(ExtensionWithMatcherSchema, {
    extensionConfig: filter,
    xdsMatcher: matcherWhen(predicate, matcherAction("skip", packAny(SkipFilterSchema, {}))),
  }),
});

const onlyForMember = (label: string, filter: NamedFilter) =>
  skipFilterIf(notPredicate(headerIs(labelHeaderName, label, "label")), filter);

const switchMemberScript = luaFiles("kit/switch-member.lua");

export function memberFilters(
  members: readonly FailoverMember[],
  filtersOf: (member: FailoverMember) => readonly NamedFilter[],
): readonly NamedFilter[] {
  const filters = members.flatMap((member) => filtersOf(member).map((filter) => onlyForMember(member.label, filter)));
  const writers = members.flatMap(({ label, host, credentials }) => {
    const names = credentials?.flatMap((each) => headerUseOf(each)?.writes ?? []);
    return (host ?? names) ? [[label, { ...(host && { host }), ...(names && { credentials: names }) }] as const] : [];
  });
  if (filters.length + writers.length === 0) return [];
  const context = { header: labelHeaderName, members: Object.fromEntries(writers) };
  return [
    labelMutationFilter(removeLabel, addLabel),
    ...(writers.length === 0 ? [] : [buildScript("switch_member", switchMemberScript, context)]),
    ...filters,
    labelMutationFilter(removeLabel),
  ];
}
