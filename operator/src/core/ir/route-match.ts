export type RouteMatch = {
  readonly path: PathMatch;
  readonly method?: string;
  readonly headers: readonly ValueMatch[];
  readonly queryParams: readonly ValueMatch[];
  /** Keys of the request's filter state that must be `true`: the marks of the route's `skips`. Never empty. */
  readonly marks?: readonly string[];
  /**
   * Set if the match is a wider replacement for one that is invalid or too large. Other teams' rules then take
   * precedence, unless they forward to a backend of this rule or of its namespace.
   */
  readonly isWidened?: true;
};

/** Whether a match has conditions besides its path and its method. */
export const hasValueConditions = ({ headers, queryParams, marks }: RouteMatch): boolean =>
  headers.length + queryParams.length > 0 || marks !== undefined;

export const matchesByPathAlone = (match: RouteMatch): boolean =>
  match.method === undefined && !hasValueConditions(match) && !match.isWidened;

/**
 * The values of `exact` and `prefix` percent-encode only the characters that need it, in uppercase hex. A request with
 * `%c3` matches `%C3`.
 */
export type PathMatch =
  | { readonly kind: "exact"; readonly value: string }
  /**
   * Matches whole segments: `/a` matches `/a` and `/a/b`, but not `/ab`. `/` matches everything, and is the only value with a trailing
   * slash.
   */
  | { readonly kind: "prefix"; readonly value: string }
  /** An RE2 regex that must match the whole path. Its program is no larger than `maxRegexProgramSize`. */
  | { readonly kind: "regex"; readonly value: string };

export type ValueMatch = { readonly name: string; readonly kind: "exact" | "regex"; readonly value: string };
