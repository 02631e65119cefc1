// Decides whether an invalid HTTPFilter fails closed, from what its author meant it to be.
import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { schemas } from "@gatewright/crd-types/schemas";
import { originAt, type RouteExtension } from "../../core/ir/index.ts";
import {
  buildFallbackHeaderRemoval,
  directResponseFilters,
  type FilterTraits,
  removesByPattern,
  restrictsAccess,
  traitsOfName,
  typedForms,
  unwrapTypedStruct,
} from "../../filters/index.ts";
import { filterNameOf } from "./form.ts";

const knownFields = Object.keys(schemas.HTTPFilter.properties?.["spec"]?.properties ?? {});

/** Envoy's guards that we do not support. An HTTPFilter that names one is invalid, and must still fail closed. */
const unsupportedGuards = ["oauth2", "rate_limit_quota"].map((name) => `envoy.filters.http.${name}`);

const packageOfType = /envoy\.extensions\.filters\.http\.(\w+)\./i;

/** The filters that an HTTPFilter's author may have meant. The `@type` counts too, as the name may be misspelled. */
function intendedFilterNames(spec: HTTPFilterSpec): readonly string[] {
  const type: unknown = unwrapTypedStruct(spec.typedConfig)?.["@type"];
  const filter = filterNameOf(spec) ?? "";
  const configured = packageOfType.exec(typeof type === "string" ? type : "")?.[1] ?? "";
  return [
    ...typedForms(spec).map((form) => form.filter),
    ...[filter.trim(), `envoy.filters.http.${configured}`].map((name) => name.toLowerCase()),
  ];
}

/**
 * Whether an HTTPFilter, valid or not, is meant to be a filter whose traits satisfy `hasTrait`. An unknown field in the
 * spec also gives true, since that field may be a guard of another release.
 */
export const mayHaveTrait = (hasTrait: (traits: FilterTraits) => boolean, spec: HTTPFilterSpec): boolean =>
  Object.keys(spec).some((field) => !knownFields.includes(field)) ||
  intendedFilterNames(spec).some((name) =>
    hasTrait(unsupportedGuards.includes(name) ? { isGuard: true } : traitsOfName(name)),
  );

export const isMeantToGuard = (spec: HTTPFilterSpec): boolean => mayHaveTrait(({ isGuard }) => isGuard === true, spec);

/** Whether it is meant as a guard that admits only some clients, which a body limit is not. */
export const isMeantToRestrict = (spec: HTTPFilterSpec): boolean => mayHaveTrait(restrictsAccess, spec);

/**
 * Whether an HTTPFilter, valid or not, is meant to add a credential. If it were left out, the backend would get
 * whatever the client has sent in that header.
 */
export const isMeantAsCredential = (spec: HTTPFilterSpec): boolean =>
  typedForms(spec).some(({ filter }) => traitsOfName(filter).runsInCluster);

/** Whether it is meant as such a guard, or as a direct response with an error status. */
export const isMeantToRefuseClients = (spec: HTTPFilterSpec): boolean =>
  isMeantToRestrict(spec) || directResponseFilters.some((filter) => filter.refusesIn?.(spec));

/** Whether the targets of an HTTPFilter return 500 while it cannot be used. */
export const failsClosed = (spec: HTTPFilterSpec): boolean =>
  mayHaveTrait(({ isGuard, tagsClients }) => (isGuard ?? tagsClients) === true, spec) ||
  isMeantToRefuseClients(spec) ||
  removesByPattern(spec);

/**
 * Returns as `standIn` the fallback filter that runs at the targets of an unusable HTTPFilter, unless it fails closed.
 */
export function fallbackFilterOf(key: string, spec: HTTPFilterSpec): { readonly standIn?: RouteExtension } {
  const removal = buildFallbackHeaderRemoval(spec);
  return removal ? { standIn: { ...removal, origin: originAt("HTTPFilter", key) } } : {};
}
