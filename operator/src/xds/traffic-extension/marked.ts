// Runs TrafficExtensions only for the requests that have, or lack, a flag in filter state.
//
// A plugin is not even created for other requests. Envoy calls a merely skipped one when it logs, which would show it
// the headers of other teams.
import { SkipFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/common/matcher/action/v3/skip_action_pb";
import {
  CompositeSchema,
  ExecuteFilterActionSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/composite/v3/composite_pb";
import { packAny } from "../../core/proto/index.ts";
import {
  matcherAction,
  type MatcherInit,
  matcherWhen,
  type NamedFilter,
  notPredicate,
  type Predicate,
  stateIsTrue,
} from "../filters/index.ts";

/** A composite filter that creates and runs `filters` only for the requests that match. */
export function runOnlyIf(name: string, requests: Predicate, filters: readonly NamedFilter[]): NamedFilter {
  const execute = packAny(ExecuteFilterActionSchema, { filterChain: { typedConfig: [...filters] } });
  return {
    name,
    typedConfig: packAny(CompositeSchema, { matcher: matcherWhen(requests, matcherAction("marked", execute)) }),
  };
}

export const runOnlyIfFlagged = (name: string, key: string, filters: readonly NamedFilter[]): NamedFilter =>
  runOnlyIf(name, stateIsTrue(key), filters);

/** A matcher that skips its filter for all other requests. */
export const skipUnless = (requests: Predicate): MatcherInit =>
  matcherWhen(notPredicate(requests), matcherAction("unmarked", packAny(SkipFilterSchema, {})));
