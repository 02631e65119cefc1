// Redacts values for the debug dump of the operator's internal tables (`/api/tables`).
//
// People paste dumps into bug reports, so only the fields on an allow-list show their text. A deny-list would leak each
// new field, and `Sensitive` cannot mark a token inside a header's value. Messages are hidden because they quote user
// input, and so are fields whose names users choose. Keys are shown, so no table may have a secret in its keys. A value
// belongs to no namespace, so its viewer must be allowed to list everything. The ports for health and metrics have no
// authentication, and offer no dump.
import { Sensitive } from "../../core/lib/index.ts";

const wordSet = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/));

/**
 * The fields whose text is shown: names, addresses and choices from a fixed set. All other text is hidden, so a new field
 * cannot leak. An entry is a field's name, or the end of its path. `*` stands for any name, and `$` for the value itself.
 */
const shownFields = wordSet(`
  apiVersion group kind name namespace uid resourceVersion creationTimestamp createdAt labels.* matchLabels.* selector.*
  type status reason field controllerName gatewayClassName className sectionName $.key filters.key
  gateway parent proxy listener routeTable use title target service services backend cluster clusters
  host hosts hostname hostnames serverName serverNames certificates clientCertificate
  protocol appProtocol transports portName address addresses addresses.value clusterIP clusterIPs zone
  filter guard scope stage mode discovery from method scheme failureMode typeUrl trustDomain step
  match.path.value matches.path.value rank.path
`);

/** The fields in which users choose the names or the structure. Nothing in them is shown, not even a number. */
export const opaqueFields = wordSet(`
  data stringData binaryData annotations podAnnotations userAnnotations env json attributes volumeAttributes options
  config typedConfig pluginConfig filterConfig filterContext byVersion patch patches settings filterSettings
`);

const hidden = "[redacted]";
const cut = "[cut]";
const maxDepth = 32;
const maxTextLength = 1_000;

export const truncateText = (text: string): string =>
  text.length > maxTextLength ? `${text.slice(0, maxTextLength)}${cut}` : text;

export type ValueLimits = {
  /** The size of the JSON after which the rest is cut. */
  readonly maxLength: number;
  /** Whether a text is the key of some table. Such a text is shown if it is not inside a field, as in an index. */
  readonly isKey: (text: string) => boolean;
};

/** Turns a table's value into JSON without secrets. The work is bounded by `maxLength`, whatever the value's size. */
export function toRedactedJson(whole: unknown, { maxLength, isKey }: ValueLimits): unknown {
  let left = maxLength;

  function spend<T>(shown: T): T {
    left -= JSON.stringify(shown).length + 1;
    return shown;
  }

  function show(value: unknown, path: readonly string[], depth: number): unknown {
    if (typeof value === "string")
      return spend((path.length > 1 ? isShown(path) : isKey(value)) ? truncateText(value) : hidden);
    if (typeof value === "number" || typeof value === "boolean") return spend(value);
    if (typeof value === "function") return spend("[function]");
    if (value instanceof Uint8Array) return spend("[bytes]");
    if (typeof value !== "object" || value === null || value instanceof Sensitive) return spend(hidden);
    if (depth >= maxDepth) return spend(cut);
    if (Array.isArray(value) || value instanceof Set) return showItems(value, (item) => show(item, path, depth + 1));
    if (value instanceof Map) return showFields(value, (item) => show(item, path, depth + 1));
    return showFields(Object.entries(value), (item, name) =>
      opaqueFields.has(name) ? spend(hidden) : show(item, [...path, name], depth + 1),
    );
  }

  function showItems(items: Iterable<unknown>, showItem: (item: unknown) => unknown): readonly unknown[] {
    const shown: unknown[] = spend([]);
    for (const item of items) {
      if (left <= 0) return [...shown, cut];
      shown.push(showItem(item));
    }
    return shown;
  }

  function showFields(
    fields: Iterable<readonly [unknown, unknown]>,
    showField: (value: unknown, name: string) => unknown,
  ) {
    const shown: [string, unknown][] = spend([]);
    for (const [name, value] of fields) {
      if (left <= 0) return Object.fromEntries([...shown, [cut, true]]);
      if (value !== undefined) shown.push([spend(truncateText(String(name))), showField(value, String(name))]);
    }
    return Object.fromEntries(shown);
  }

  return whole === undefined ? undefined : show(whole, ["$"], 0);
}

const isShown = (path: readonly string[]): boolean =>
  shownFields.has(`${path.at(-2)}.*`) || [1, 2, 3].some((length) => shownFields.has(path.slice(-length).join(".")));
