/** A field of a stored object that we do not understand, because its CRD is from another release. */
export type UnreadField = {
  /** The path of the field, such as `spec.rules[0].retry`. */
  readonly field: string;
  /**
   * With `GuardsDeleted`, the source makes an object fail closed because its filters were deleted with their CRD. Its
   * status has that reason too. With `InternalError`, translation does so because one of its steps throws.
   */
  readonly reason: "UnknownField" | "UnsupportedValue" | "GuardsDeleted" | "InternalError";
  readonly message: string;
};

/** The source adds `unread` to an object that has such fields. */
export type MaybeUnread = { readonly metadata: unknown; readonly unread?: readonly UnreadField[] };

/** An item of a list in `spec` that can fail by itself. */
export type SpecItem = readonly [list: "rules" | "listeners" | "configPatches", index: number];

/** The object's unknown fields. With `item`, such as one rule, those in the list's other items are left out. */
export function unreadFieldsOf({ unread }: MaybeUnread, item?: SpecItem): readonly UnreadField[] {
  if (unread === undefined || item === undefined) return unread ?? [];
  const list = `spec.${item[0]}[`;
  return unread.filter(({ field }) => !field.startsWith(list) || field.startsWith(`${list}${item[1]}]`));
}
