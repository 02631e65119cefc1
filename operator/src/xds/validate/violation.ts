/** One step into a message: the name of a field as its .proto file spells it, the index of an item, or the key of a map. */
export type Segment =
  | { readonly kind: "field"; readonly name: string }
  | { readonly kind: "index"; readonly index: number }
  | { readonly kind: "key"; readonly key: string };

/** A rule that a message breaks. */
export type Violation = {
  /**
   * The path of the field, such as `routes[0].match` or `filter_metadata["envoy.lb"]`. Empty for the message itself.
   */
  readonly path: string;
  readonly segments: readonly Segment[];
  /** The name of the rule, such as `string.min_len`, `required` or `oneof.required`. */
  readonly rule: string;
  /** What is wrong, such as `must be at least 1 characters`. */
  readonly message: string;
};

export function createViolation(segments: readonly Segment[], rule: string, message: string): Violation {
  return { path: formatPath(segments), segments, rule, message };
}

export function formatPath(segments: readonly Segment[]): string {
  return segments.reduce((text, segment) => {
    if (segment.kind === "field") return text === "" ? segment.name : `${text}.${segment.name}`;
    return `${text}[${segment.kind === "index" ? segment.index : JSON.stringify(segment.key)}]`;
  }, "");
}
