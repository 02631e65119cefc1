// Filters that authenticate run before extensions of phase AUTHZ, and record that. Their usual places skip them only with that record, so a
// request that an extension moves to another rule is still authenticated.
import type { Any } from "@bufbuild/protobuf/wkt";
import { FilterStateInputSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { packAny } from "../proto/index.ts";

/** The key of the record in filter state. */
export const recordKey = "gatewright.authentication";

type EarlyFilter = Extract<RequestFilter, { kind: "extension" }> & { readonly isEarly: true };

export const isEarly = (filter: RequestFilter): filter is EarlyFilter =>
  filter.kind === "extension" && filter.isEarly === true;

export const recordOf = (early: readonly EarlyFilter[]): string =>
  early.map(({ origin }) => `${origin.namespace}/${origin.name}`).join(" ");

/** A matcher that gives requests with this record another action. */
export function whenRecorded(record: string, typedConfig: Any) {
  const input = { name: "record", typedConfig: packAny(FilterStateInputSchema, { key: recordKey }) };
  const map = { [record]: { onMatch: { case: "action", value: { name: "rest", typedConfig } } } } as const;
  return { case: "matcherTree", value: { input, treeType: { case: "exactMatchMap", value: { map } } } } as const;
}
