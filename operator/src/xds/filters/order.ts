// Defines the order of Envoy's `http_filters`. A stage runs TrafficExtensions.
import { RouterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/router/v3/router_pb";
import { packAny } from "../../core/proto/index.ts";
import { buildAttemptLogs } from "../observability/access-log.ts";
import { typedFilter } from "../typed-config.ts";
import type { ChainBuilder, ChainSettings, HttpFilterInit } from "./chain.ts";
import { corsEntry } from "./cors.ts";
import { dotSegmentsEntry } from "./dot-segments.ts";
import { fastPathEntries } from "./fast-path.ts";
import { routerFilter } from "./names.ts";
import { earlyAuthEntry, listenerEntry, routeEntries } from "./sections.ts";
import { finalScriptsEntry, stageEntry } from "./stages.ts";
import { tableEntries, tableEntry } from "./table-lists.ts";

/** The router. It keeps adding its `x-envoy-` headers, because access logs read the original path from one of them. */
const routerEntry: ChainBuilder = ({ countsOnlyErrors, accessLog }) => {
  const value = packAny(RouterSchema, {
    ...(countsOnlyErrors && { dynamicStats: false }),
    upstreamLog: buildAttemptLogs(accessLog),
  });
  return [typedFilter(routerFilter, value)];
};

/** Requests pass from top to bottom, responses from bottom to top. */
const chainOrder: readonly { readonly build: ChainBuilder; readonly reason: string }[] = [
  { build: dotSegmentsEntry, reason: "all later filters see the path that the backend will serve" },
  { build: stageEntry("authn"), reason: "extensions prepare the credentials that any later filter checks" },
  { build: fastPathEntries, reason: "they stand for the first filters of a listener" },
  { build: tableEntry(tableEntries.beforeListener), reason: "it runs the start of a listener's filters" },
  { build: listenerEntry, reason: "a route is chosen after them, and all that follows goes by the route" },
  { build: tableEntry(tableEntries.afterListener), reason: "it runs the end of a listener's filters" },
  { build: corsEntry, reason: "answers preflights, which carry no credentials, before a filter that asks for some" },
  { build: earlyAuthEntry, reason: "a Service or a rule authenticates requests for the extensions that follow" },
  { build: stageEntry("authz"), reason: "extensions see who is authenticated, and prepare what later guards check" },
  { build: tableEntry(tableEntries.beforeRules), reason: "it runs the start of a route's list" },
  {
    build: routeEntries,
    reason: "after all that the product adds itself, so that none of it can be cheated",
  },
  { build: stageEntry("last"), reason: "extensions see only the requests that all guards have passed" },
  { build: finalScriptsEntry, reason: "the cache sees a request as its backend would, and a response as it was sent" },
  { build: routerEntry, reason: "ends the chain: Envoy refuses a filter after it" },
];

export const buildHttpFilters = (http: ChainSettings, listener: string): readonly HttpFilterInit[] =>
  chainOrder.flatMap(({ build }) => build(http, listener));
