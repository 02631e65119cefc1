export type RouteMatch = {
  readonly path: PathMatch;
  readonly method?: string;
  readonly headers: readonly ValueMatch[];
  readonly queryParams: readonly ValueMatch[];
};

/** `exact` and `prefix` encode only the characters that need it, in uppercase hex. `%c3` in a request equals `%C3`. */
export type PathMatch =
  | { readonly kind: "exact"; readonly value: string }
  /**
   * Matches whole segments: `/a` matches `/a` and `/a/b`, but not `/ab`. `/` matches everything, and is the only value with a trailing
   * slash.
   */
  | { readonly kind: "prefix"; readonly value: string }
  /** RE2, the whole path, within `maxRegexProgramSize`. */
  | { readonly kind: "regex"; readonly value: string };

export type ValueMatch = { readonly name: string; readonly kind: "exact" | "regex"; readonly value: string };
