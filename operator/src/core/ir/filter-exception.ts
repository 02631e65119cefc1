import type { AddressRange } from "./address-ranges.ts";
import type { Origin } from "./origin.ts";
import type { PathMatch, RouteMatch } from "./route-match.ts";

/** Requests that skip a filter: those that match all fields. Without fields, these are all requests. No list is empty. */
export type FilterException = {
  /** In lower case. `*.example.com` matches any number of labels. */
  readonly hostnames?: readonly string[];
  /** Matches only paths that every backend reads in the same way. */
  readonly path?: PathMatch;
  /** Set if the path is one of `oidc.publicPaths`. */
  readonly isPublicPath?: true;
  readonly methods?: readonly string[];
  readonly clients?: readonly AddressRange[];
  /** The routes that must take the request, each as `exceptedRouteKey` names it. */
  readonly routes?: readonly string[];
  /** Set on a listener if the exception has `routes` or `unless`. It then goes by the request's first route. */
  readonly isByRoute?: true;
  /** The rules for which the exception does not hold, because they rewrite requests to something that is guarded. */
  readonly unless?: readonly { readonly rule: Origin; readonly path: PathMatch }[];
  /** Likewise, but for some requests of a rule. */
  readonly detours?: readonly ExceptedDetour[];
};

/** A regex that a header of the request must match, or must not. A missing header matches none. */
export type HeaderTest = { readonly header: string; readonly pattern: string; readonly isNegated?: boolean };

/** The requests of a rule that pass all tests of a list in `guarded`, and of none in `open`. */
export type ExceptedDetour = {
  readonly rule: Origin;
  readonly guarded: readonly (readonly HeaderTest[])[];
  readonly open: readonly (readonly HeaderTest[])[];
  /** Their usual spelling. */
  readonly shown: Pick<RouteMatch, "path" | "method">;
};

export const exceptedRouteKey = ({ kind, namespace, name }: Origin): string => `${kind} ${namespace}/${name}`;

export const isSameRule = (one: Origin, other: Origin): boolean =>
  exceptedRouteKey(one) === exceptedRouteKey(other) && one.field === other.field;

/** Whether the `routes` and `unless` of an exception admit the requests of this rule. */
export const holdsFor = ({ routes, unless = [] }: FilterException, rule: Origin): boolean =>
  (routes?.includes(exceptedRouteKey(rule)) ?? true) && !unless.some((each) => isSameRule(each.rule, rule));

/** Whether the hostname `outer`, which may be `*` or start with `*.`, matches every host that `inner` matches. */
export const coversHost = (outer: string, inner: string): boolean =>
  outer === inner || (outer.startsWith("*") && inner.endsWith(outer.slice(1)));
