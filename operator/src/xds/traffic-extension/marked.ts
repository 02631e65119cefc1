// Runs the filters of a stage only for the requests that have, or lack, a flag in filter state. Envoy creates them for
// all requests, and a matcher skips them.
//
// A composite filter would create them only on demand. But Envoy 1.40 crashes if a request reaches one whose stage has
// been updated since the request began: operator/src/gatewayapi/extensions/stages.md
import { SkipFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/common/matcher/action/v3/skip_action_pb";
import { packAny } from "../../core/proto/index.ts";
import {
  matcherAction,
  type MatcherInit,
  matcherWhen,
  type NamedFilter,
  nestedContainer,
  notPredicate,
  type Predicate,
} from "../filters/index.ts";

/** A container whose `filters` run only for the requests that match. */
export const runOnlyIf = (name: string, requests: Predicate, filters: readonly NamedFilter[]): NamedFilter =>
  nestedContainer(name, filters, skipUnless(requests));

/** A matcher that skips its filter for all other requests. */
export const skipUnless = (requests: Predicate): MatcherInit =>
  matcherWhen(notPredicate(requests), matcherAction("unmarked", packAny(SkipFilterSchema, {})));
