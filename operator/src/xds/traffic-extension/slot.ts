// Wraps a dynamic module's filter, to avoid a use-after-free in Envoy. The filter looks up a route's configuration by
// its name. If it is part of a stage (an ECDS resource with TrafficExtensions), Envoy frees that name when it updates
// the stage, even during a request. So a module that routes configure gets its filter from the route table, which a
// request keeps until it ends.
//
// The cause is envoy#44962, since which Envoy keeps only a pointer to the name. Each module of a stage is therefore in
// a wrapper, a `filter_chain` filter that prefers the table's instance. Envoy advises against such nesting, so
// test/e2e/extensions/updates.test.ts must pass for each new version. Envoy still reads the freed names of filters that
// no route configures, without an effect on the request; once it is fixed, the wrappers can go. On such a listener,
// each edit of a route configures the module again, which loses the state in its configuration object.
//
// With all extensions in the table, each edit of a route would create them all again.
import type { Any } from "@bufbuild/protobuf/wkt";
import {
  type FilterConfigs,
  type NamedFilter,
  nestedContainer,
  packFilterList,
  type Predicate,
} from "../filters/index.ts";
import { skipUnless } from "./marked.ts";

/**
 * A position in a stage. It runs the filter with which the route table fills it, else `fallback`. With `requests`, it
 * runs only for those.
 */
export function buildModuleWrapper(name: string, fallback: Any, requests?: Predicate): NamedFilter {
  // Envoy skips a wrapped filter that has no matcher.
  return nestedContainer(name, [{ name, typedConfig: fallback }], requests ? skipUnless(requests) : {});
}

export const moduleWrapperConfig = (name: string, typedConfig: Any): FilterConfigs => ({
  [name]: packFilterList([{ name, typedConfig }]),
});
