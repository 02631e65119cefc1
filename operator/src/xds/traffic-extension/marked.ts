// Runs filters of a stage only for the requests that their route has marked.
//
// A plugin is not even created for other requests. Envoy calls a merely skipped one when it logs, which would show it
// the headers of other teams.
import { SkipFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/common/matcher/action/v3/skip_action_pb";
import {
  CompositeSchema,
  ExecuteFilterActionSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/composite/v3/composite_pb";
import { packAny } from "../../core/proto/index.ts";
import { action, type MatcherInit, type NamedFilter, not, stateIsTrue, when } from "../filters/index.ts";

/**
 * A filter that creates and runs `filters` for the requests with this mark. Skipping them would not do: Envoy shows a
 * skipped wasm plugin every request when it writes the log.
 */
export function forMarked(name: string, key: string, filters: readonly NamedFilter[]): NamedFilter {
  const execute = packAny(ExecuteFilterActionSchema, { filterChain: { typedConfig: [...filters] } });
  return {
    name,
    typedConfig: packAny(CompositeSchema, { matcher: when(stateIsTrue(key), action("marked", execute)) }),
  };
}

/** A matcher that skips its filter for the requests without this mark. */
export const skipUnmarked = (key: string): MatcherInit =>
  when(not(stateIsTrue(key)), action("unmarked", packAny(SkipFilterSchema, {})));
