import { itemsOfMember, type TextRange } from "./json-extents.ts";
import { fieldsOf, isFields, textOf } from "../../../core/lib/index.ts";

/**
 * The items of a list; undefined if the value is not one. API servers omit the kind of the items of a `ServiceList`, so
 * we add it, as kubectl does.
 */
export function itemsOfList(value: unknown): readonly unknown[] | undefined {
  const { apiVersion, kind: listKind, items } = fieldsOf(value);
  const kind = /^(.*)List$/.exec(textOf(listKind))?.[1];
  if (textOf(apiVersion) === "" || kind === undefined || !Array.isArray(items)) return undefined;
  return items.map((item: unknown) =>
    kind !== "" && isFields(item) && !item["kind"] && !item["apiVersion"] ? { ...item, apiVersion, kind } : item,
  );
}

/** A `List`, split into its items. */
export type ListText = {
  /** The List without its items, with the same number of lines. */
  readonly frame: string;
  readonly items: readonly TextRange[];
};

/**
 * Finds the items of a List in block style, as `kubectl get -o yaml` writes it, without parsing them, so that each can
 * be parsed on its own. Undefined if the text is something else or its items depend on each other.
 */
export function splitYamlList(text: string): ListText | undefined {
  if (!/^kind: *["']?List\b/m.test(text) || !/^apiVersion: *["']?\w/m.test(text)) return undefined;
  const key = /^items:[ \t\r]*(?:#.*)?\n(?:[ \t\r]*(?:#.*)?\n)*(?= *-\s)/m.exec(text);
  // A List with an anchor is not split, because an alias may refer to it from another item.
  if (key === null || /(?:^|[\s,[{])&\w/.test(text)) return undefined;
  const begin = key.index + key[0].length;
  const column = text.indexOf("-", begin) - begin;
  const starts: number[] = [];
  // Matches lines that are not indented deeper than the items: the next item, or whatever follows the list.
  const line = new RegExp(String.raw`^ {0,${column}}(?=[^\s#])`, "gm");
  line.lastIndex = begin;
  let match = line.exec(text);
  for (
    ;
    match !== null && match[0].length === column && /^-\s/.test(text.slice(line.lastIndex, line.lastIndex + 2));
    match = line.exec(text)
  ) {
    starts.push(line.lastIndex);
    line.lastIndex++;
  }
  const end = match?.index ?? text.length;
  return {
    frame: blankOutRange(text, { start: key.index, end }, "items: []"),
    items: starts.map((start, index) => ({ start, end: (starts[index + 1] ?? end + column) - column })),
  };
}

/** Finds the items of a List in JSON; `value` is the parsed text. */
export function splitJsonList(text: string, value: unknown): ListText | undefined {
  if (!isFields(value) || !/\w/.test(String(value["apiVersion"])) || value["kind"] !== "List") return undefined;
  const items = itemsOfMember(text, "items") ?? [];
  const [first, last] = [items.at(0), items.at(-1)];
  return first && last && { frame: blankOutRange(text, { start: first.start, end: last.end }), items };
}

function blankOutRange(text: string, { start, end }: TextRange, replacement = ""): string {
  let lines = 0;
  for (let at = text.indexOf("\n", start); at !== -1 && at < end; at = text.indexOf("\n", at + 1)) lines++;
  return text.slice(0, start) + replacement + "\n".repeat(lines) + text.slice(end);
}
