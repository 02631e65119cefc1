// Builds the upstream HTTP filters that add a backend's credential to requests, except to those that match `except`.
// They see a request as the backend will, after all rewrites.
import type { FilterException, RequestFilter } from "../../core/ir/index.ts";
import {
  ambiguousPathsPattern,
  buildFilter,
  buildInCluster,
  caseInsensitivePathMatch,
  type NamedFilter,
  overridingHeadersOf,
  skipFlagOfFilter,
  unambiguousPathPattern,
} from "../../filters/index.ts";
import {
  allPredicates,
  anyPredicate,
  headerMatches,
  matchesExceptions,
  notPredicate,
  type Predicate,
  stateIsTrue,
} from "../filters/index.ts";
import { skipFilterIf } from "./members.ts";

/** A backend answers these methods with the request's headers. TRACK is what IIS calls TRACE. */
export const echoedMethods = "(?i)TRAC[EK]";

export const isPathException = (entry: FilterException): boolean =>
  entry.path !== undefined && Object.keys(entry).every((field) => field === "path" || field === "methods");

/** The requests that match an exception of the route, and those that the backend may mistake for such a request. */
function exceptionPredicates(credential: RequestFilter): readonly Predicate[] {
  const { except } = credential;
  if (except === undefined) return [];
  const byPath = except
    .filter(isPathException)
    .map((entry) => ({ ...entry, ...(entry.path && { path: caseInsensitivePathMatch(entry.path) }) }));
  return [
    stateIsTrue(skipFlagOfFilter(credential)),
    ...(except.some(({ path }) => path)
      ? [
          allPredicates([
            notPredicate(headerMatches(":path", unambiguousPathPattern)),
            headerMatches(":path", ambiguousPathsPattern(except)),
          ]),
        ]
      : []),
    ...(byPath.length > 0 ? [matchesExceptions({ ...credential, except: byPath })] : []),
    ...overridingHeadersOf(except).map((name) => headerMatches(name, ".+")),
  ];
}

/** Whether a request goes to the backend without the credential. */
export const skipsCredential = (credential: RequestFilter): Predicate =>
  anyPredicate([headerMatches(":method", echoedMethods), ...exceptionPredicates(credential)]);

export function credentialFilters(credential: RequestFilter): readonly NamedFilter[] {
  const injector = buildInCluster(credential);
  if (injector === undefined) return [];
  // An excepted request also skips the route's removal of the client's header, so the cluster removes it.
  const removal = credential.except ? buildFilter(credential).filters : [];
  return [...removal, skipFilterIf(skipsCredential(credential), injector)];
}
