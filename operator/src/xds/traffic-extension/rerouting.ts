// Keeps TrafficExtensions from bypassing auth filters. An extension can make Envoy select another host or rule, whose
// filters have not run. So the stages (the three positions of extensions in the chain) record where a request was, and
// the last one denies it if it has moved to a place with filters. The check reads the route's metadata, because a
// stage's own filters cannot rely on per-route configuration. operator/src/gatewayapi/extensions/stages.md
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { filtersOfRoute, type Route, type VirtualHost } from "../../core/ir/index.ts";
import {
  anyPredicate,
  buildSetFilterState,
  lockedRequestParts,
  type NamedFilter,
  reroutingFilterName,
  stateIsTrue,
} from "../filters/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { anyServiceExtensionFlag, buildRequestHeaderRemoval, stringMatchSpecifier } from "../../filters/index.ts";
import { runOnlyIf } from "./marked.ts";

/** The name of all filters of the check, and the namespace of its metadata. */
const checkFilterName = reroutingFilterName;

/** What an extension must not change. The host must never change. The rule must not change in the last stage. */
const protectedFields = ["host", "rule"] as const;

type ReroutingField = (typeof protectedFields)[number];

/** What a route of a host with extensions needs for the check. `hostName` is the host's name in Envoy. */
export function reroutingMetadata(host: VirtualHost, hostName: string, route: Route) {
  // If requests can skip a filter of the listener, a rule without filters of its own may still be more restricted than
  // another rule.
  const hasFilters =
    host.filters?.some(({ except }) => except) === true ||
    filtersOfRoute(route).length > 0 ||
    route.overrides !== undefined;
  if (!hasFilters && host.filters === undefined) return undefined;
  const rule = `${route.origin.kind} ${route.name.slice(0, route.name.lastIndexOf("/"))}`;
  return { [checkFilterName]: { host: hostName, ...(hasFilters && { rule }) } };
}

/** A format string that reads a field of the route's metadata. Envoy formats a missing value as `-`. */
const routeField = (field: ReroutingField): string => `%METADATA(ROUTE:${checkFilterName}:${field})%`;

const recordInFilterState = (formats: Readonly<Record<string, string>>): NamedFilter => ({
  ...buildSetFilterState(formats),
  name: checkFilterName,
});

const authority = "%REQ(:AUTHORITY)%";

export const recordHost = (): NamedFilter =>
  recordInFilterState({
    "gatewright.first-host": "%CEL(xds.virtual_host_name)%",
    "gatewright.first-name": authority,
  });
export const recordRule = (): NamedFilter => recordInFilterState({ "gatewright.first-rule": routeField("rule") });

/**
 * A CEL expression for whether the field is still what an earlier stage has recorded. A request without a record
 * passes, because the stages reach Envoy one by one, and the recording one may not have arrived yet.
 */
function isUnchangedCel(field: ReroutingField | "name"): string {
  const [first, last] = [`'gatewright.first-${field}'`, `'gatewright.last-${field}'`];
  return `filter_state[${last}] == b'-' || ${first} in filter_state == false || filter_state[${first}] == filter_state[${last}]`;
}

/**
 * Records nothing, but makes Envoy select the new route before the next filter reads its metadata. Envoy does that only
 * when a filter looks up its per-route configuration, which this kind of filter does last.
 */
const selectRoute = (): NamedFilter => recordInFilterState({});

export const checkRerouting = (): readonly NamedFilter[] => [
  selectRoute(),
  ...denyUnless(
    protectedFields.map(isUnchangedCel),
    Object.fromEntries(protectedFields.map((field) => [`gatewright.last-${field}`, routeField(field)])),
  ),
];

/** Denies a request whose `Host` header an extension has changed. */
export const checkAuthority = (): readonly NamedFilter[] =>
  denyUnless([isUnchangedCel("name")], { "gatewright.last-name": authority });

/**
 * Follows the extensions of a Service, and denies a request that they have moved to any other rule. Their owner could
 * otherwise send requests to other teams' backends, with headers that the Gateway's authentication filter has not set.
 */
export const checkServiceExtensions = (): NamedFilter =>
  runOnlyIf(checkFilterName, stateIsTrue(anyServiceExtensionFlag), [
    selectRoute(),
    ...denyUnless(["filter_state['gatewright.first-rule'] == filter_state['gatewright.service-rule']"], {
      "gatewright.service-rule": routeField("rule"),
    }),
  ]);

/**
 * Denies a request that has skipped a guard for its path, method or host, if an extension has changed that part since. It
 * also removes the headers by which an extension could name another path or method. The parts share one check, since
 * each filter costs also the requests that skip it.
 */
export const checkLockedRequestParts = (): readonly NamedFilter[] => [
  ...lockedRequestParts.flatMap(({ mark, headers }) =>
    headers.length > 0
      ? runOnlyIf(checkFilterName, stateIsTrue(mark), [
          { ...buildRequestHeaderRemoval(headers), name: checkFilterName },
        ])
      : [],
  ),
  runOnlyIf(
    checkFilterName,
    anyPredicate(lockedRequestParts.map(({ mark }) => stateIsTrue(mark))),
    denyUnless(
      lockedRequestParts.map(
        ({ mark, key }) => `'${mark}' in filter_state == false || filter_state['${key}'] == filter_state['${key}.now']`,
      ),
      Object.fromEntries(lockedRequestParts.map(({ key, format }) => [`${key}.now`, format])),
    ),
  ),
];

/** Records `formats`, and denies the request unless all CEL `conditions` hold. */
function denyUnless(conditions: readonly string[], formats: Readonly<Record<string, string>>): readonly NamedFilter[] {
  const key = "gatewright.stayed";
  const matcher = stringMatchSpecifier("exact", "true".repeat(conditions.length));
  const stayed = {
    permissions: [{ rule: { case: "any", value: true } } as const],
    principals: [{ identifier: { case: "filterState", value: { key, matcher } } } as const],
  };
  return [
    recordInFilterState({ ...formats, [key]: conditions.map((condition) => `%CEL(${condition})%`).join("") }),
    {
      name: checkFilterName,
      typedConfig: packAny(RBACSchema, { rules: { policies: { stayed } }, rulesStatPrefix: "rerouting" }),
    },
  ];
}
