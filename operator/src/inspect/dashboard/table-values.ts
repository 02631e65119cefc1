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
const allowedFields = wordSet(`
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

const redactedMarker = "[redacted]";
const truncatedMarker = "[cut]";
const maxDepth = 32;
const maxTextLength = 1_000;

export const truncateText = (text: string): string =>
  text.length > maxTextLength ? `${text.slice(0, maxTextLength)}${truncatedMarker}` : text;

export type ValueLimits = {
  /** The size of the JSON after which the rest is cut. */
  readonly maxLength: number;
  /** Whether a text is the key of some table. Such a text is shown if it is not inside a field, as in an index. */
  readonly isKey: (text: string) => boolean;
};

/** Turns a table's value into JSON without secrets. The work is bounded by `maxLength`, whatever the value's size. */
export function toRedactedJson(rootValue: unknown, { maxLength, isKey }: ValueLimits): unknown {
  let remainingLength = maxLength;

  function chargeLength<T>(shown: T): T {
    remainingLength -= JSON.stringify(shown).length + 1;
    return shown;
  }

  function redactValue(value: unknown, path: readonly string[], depth: number): unknown {
    if (typeof value === "string")
      return chargeLength(
        (path.length > 1 ? isAllowedPath(path) : isKey(value)) ? truncateText(value) : redactedMarker,
      );
    if (typeof value === "number" || typeof value === "boolean") return chargeLength(value);
    if (typeof value === "function") return chargeLength("[function]");
    if (value instanceof Uint8Array) return chargeLength("[bytes]");
    if (typeof value !== "object" || value === null || value instanceof Sensitive) return chargeLength(redactedMarker);
    if (depth >= maxDepth) return chargeLength(truncatedMarker);
    if (Array.isArray(value) || value instanceof Set)
      return redactItems(value, (item) => redactValue(item, path, depth + 1));
    if (value instanceof Map) return redactFields(value, (item) => redactValue(item, path, depth + 1));
    return redactFields(Object.entries(value), (item, name) =>
      opaqueFields.has(name) ? chargeLength(redactedMarker) : redactValue(item, [...path, name], depth + 1),
    );
  }

  function redactItems(items: Iterable<unknown>, showItem: (item: unknown) => unknown): readonly unknown[] {
    const shown: unknown[] = chargeLength([]);
    for (const item of items) {
      if (remainingLength <= 0) return [...shown, truncatedMarker];
      shown.push(showItem(item));
    }
    return shown;
  }

  function redactFields(
    fields: Iterable<readonly [unknown, unknown]>,
    showField: (value: unknown, name: string) => unknown,
  ) {
    const shown: [string, unknown][] = chargeLength([]);
    for (const [name, value] of fields) {
      if (remainingLength <= 0) return Object.fromEntries([...shown, [truncatedMarker, true]]);
      if (value !== undefined) shown.push([chargeLength(truncateText(String(name))), showField(value, String(name))]);
    }
    return Object.fromEntries(shown);
  }

  return rootValue === undefined ? undefined : redactValue(rootValue, ["$"], 0);
}

const isAllowedPath = (path: readonly string[]): boolean =>
  allowedFields.has(`${path.at(-2)}.*`) || [1, 2, 3].some((length) => allowedFields.has(path.slice(-length).join(".")));
