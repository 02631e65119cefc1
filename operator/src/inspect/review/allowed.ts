// The allow-list of URLs that need no authentication: docs/reference/commands/exposure.md#what-may-be-open
import { fieldsOf, isFields, listOf, textOf } from "../../core/lib/index.ts";
import type { ExposureLine } from "./results.ts";

export type AllowListEntry = {
  /** A line's URL. With `*` at the end of its path, it stands for all URLs that start with the rest. */
  readonly url?: string;
  /** In the form `HTTPRoute shop/site`. Without `url`, it stands for all lines of that route. */
  readonly route?: string;
  readonly gateway?: string;
  readonly pathType?: string;
  /** The line must have all of these conditions. */
  readonly when?: readonly string[];
  /** The line may have no other backends. */
  readonly backends?: readonly string[];
};

export type ParsedAllowList =
  | { readonly kind: "list"; readonly entries: readonly AllowListEntry[] }
  | { readonly kind: "invalid"; readonly message: string };

const isText = (value: unknown): boolean => typeof value === "string";
const isTexts = (value: unknown): boolean => Array.isArray(value) && value.every(isText);
const fieldValidators = new Map(
  Object.entries({ url: isText, route: isText, gateway: isText, pathType: isText, when: isTexts, backends: isTexts }),
);

function validateEntry(entry: unknown): string | undefined {
  if (!isFields(entry)) return "must be a URL, or an object with the field url";
  for (const [name, value] of Object.entries(entry)) {
    const accepts = fieldValidators.get(name);
    if (accepts === undefined)
      return `has the unknown field ${name}; known are ${[...fieldValidators.keys()].join(", ")}`;
    if (!accepts(value)) return `needs ${accepts === isText ? "a string" : "a list of strings"} as ${name}`;
  }
  if ("route" in entry && !/^\w+Route [^/ ]+\/[^/ ]+$/.test(textOf(entry["route"])))
    return "needs a route as exposure prints it, such as HTTPRoute shop/site";
  if ("route" in entry && !("url" in entry)) return undefined;
  return /^(https?|tcp|tls|udp):\/\/[^/\s]/.test(textOf(entry["url"]))
    ? undefined
    : "needs a URL as exposure prints it, such as https://shop.io/login";
}

/** Validates the parsed YAML of the list. */
export function parseAllowList(value: unknown): ParsedAllowList {
  if (value !== null && value !== undefined && !Array.isArray(value))
    return { kind: "invalid", message: 'it must be a YAML list, with lines such as "- https://shop.io/login"' };
  const entries = listOf(value).map((entry) => (typeof entry === "string" ? { url: entry } : entry));
  for (const [index, entry] of entries.entries()) {
    const problem = validateEntry(entry);
    if (problem !== undefined) return { kind: "invalid", message: `entry ${index + 1} ${problem}` };
  }
  return { kind: "list", entries: entries.map(fieldsOf) };
}

/** The entry that allows this line, as a line of the list. */
export function formatAllowListEntry({ url, gateway, pathType, when }: ExposureLine): string {
  const entryValue = { url, gateway, ...(pathType !== "PathPrefix" && { pathType }), ...(when.length > 0 && { when }) };
  const members = Object.entries(entryValue).flatMap(([name, value]) =>
    value ? `${name}: ${JSON.stringify(value)}` : [],
  );
  return `- {${members.join(", ")}}`;
}

const withRootPath = (url: string): string => (/^https?:\/\/[^/]*$/.test(url) ? `${url}/` : url);

const routeOf = ({ rule }: ExposureLine) => rule.split(",")[0];

/** The scheme, host and port of a URL. */
const originOf = (url: string): string => url.split("/", 3).join("/");

/** Returns a function that finds the entries that allow a line. It tries only those for the line's route or origin. */
export function indexAllowList(entries: readonly AllowListEntry[]): (line: ExposureLine) => readonly AllowListEntry[] {
  const index = Map.groupBy(entries, ({ route, url }) => route ?? originOf(url ?? ""));
  return (line) =>
    [routeOf(line) ?? "", originOf(line.url)]
      .flatMap((key) => index.get(key) ?? [])
      .filter((entry) => entryAllowsLine(entry, line));
}

function entryAllowsLine(
  { url: entryValue, route, gateway, pathType, when = [], backends }: AllowListEntry,
  line: ExposureLine,
): boolean {
  const url = withRootPath(entryValue ?? "");
  const isPattern = /^https?:\/\/[^/]*\/(.*\/)?\*$/.test(url);
  return (
    (entryValue === undefined ||
      (isPattern ? `${line.url}/`.startsWith(url.slice(0, -1)) && !mayMatchOutside(line, url) : line.url === url)) &&
    (route === undefined || route === routeOf(line)) &&
    (gateway ?? line.gateway) === line.gateway &&
    (pathType ?? line.pathType) === line.pathType &&
    when.every((condition) => line.when.includes(condition)) &&
    line.backends.every((backend) => backends?.includes(backend) ?? true)
  );
}

/** Whether a line's regex may match paths outside of the pattern, although the regex's text starts with the pattern. */
const mayMatchOutside = ({ pathType, url }: ExposureLine, pattern: string): boolean =>
  pathType === "RegularExpression" &&
  !/^\w+:\/\/[^/]*\/\*$/.test(pattern) &&
  (url.includes("|") || /^[*?{]/.test(url.slice(pattern.length - 1)));
