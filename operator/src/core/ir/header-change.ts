/** Changes to headers. The names are in lower case, and each is in only one of the lists. */
export type HeaderChange = {
  readonly set: readonly Header[];
  readonly add: readonly Header[];
  readonly remove: readonly string[];
};

/** The value is meant literally: a `%` in it is a percent sign. */
export type Header = { readonly name: string; readonly value: string };
