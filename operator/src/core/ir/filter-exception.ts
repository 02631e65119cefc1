import type { AddressRange } from "./address-ranges.ts";
import type { Origin } from "./origin.ts";
import type { PathMatch } from "./route-match.ts";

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
  /** The rules for whose paths the exception does not hold, because they rewrite requests to something that is guarded. */
  readonly unless?: readonly { readonly rule: Origin; readonly path: PathMatch }[];
};
