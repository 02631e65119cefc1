import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { schemas } from "@gatewright/crd-types/schemas";
import { restrictsAccess, type Traits, traitsOfName, typedForms } from "../../filters/index.ts";
import { filterNameOf } from "./form.ts";

const knownFields = Object.keys(schemas.HTTPFilter.properties?.["spec"]?.properties ?? {});

/**
 * Guards of Envoy that an HTTPFilter cannot name. An HTTPFilter that names one anyway is invalid, and must not leave
 * open what it should guard.
 */
export const otherGuards = ["oauth2", "rate_limit_quota"].map((name) => `envoy.filters.http.${name}`);

const packageOfType = /envoy\.extensions\.filters\.http\.(\w+)\./i;

/** The filters that an HTTPFilter may mean, valid or not. Also looks at the configuration, because the name may be misspelled. */
export function namesMeantBy(spec: HTTPFilterSpec): readonly string[] {
  const type: unknown = spec.typedConfig?.["@type"];
  const filter = filterNameOf(spec) ?? "";
  const configured = packageOfType.exec(typeof type === "string" ? type : "")?.[1] ?? "";
  return [
    ...typedForms(spec).map((form) => form.filter),
    ...[filter.trim(), `envoy.filters.http.${configured}`].map((name) => name.toLowerCase()),
  ];
}

/**
 * Whether an HTTPFilter is meant to be a guard with certain traits. An unknown field counts too, since it may be a
 * guard of another release.
 */
export const isMeantTo = (does: (traits: Traits) => boolean, spec: HTTPFilterSpec): boolean =>
  Object.keys(spec).some((field) => !knownFields.includes(field)) ||
  namesMeantBy(spec).some((name) => does(otherGuards.includes(name) ? { isGuard: true } : traitsOfName(name)));

/** Whether an HTTPFilter is meant to refuse or authenticate requests. */
export const isMeantToGuard = (spec: HTTPFilterSpec): boolean => isMeantTo(({ isGuard }) => isGuard === true, spec);

/** Whether an HTTPFilter, valid or not, is meant to let only some clients through. */
export const isMeantToRestrict = (spec: HTTPFilterSpec): boolean => isMeantTo(restrictsAccess, spec);

/**
 * Whether an HTTPFilter, valid or not, is meant to add a credential. If it were left out, the backend would get
 * whatever the client has sent in that header.
 */
export const isMeantAsCredential = (spec: HTTPFilterSpec): boolean =>
  typedForms(spec).some(({ filter }) => traitsOfName(filter).runsInCluster);
