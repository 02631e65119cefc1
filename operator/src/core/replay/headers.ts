// Simulates how Envoy adds, overwrites and removes headers, for `gatewright explain`.
import type { HeaderMutation } from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import {
  HeaderValueOption_HeaderAppendAction as Action,
  type HeaderValueOption,
  HeaderValueOptionSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { withKnownFields } from "./known-fields.ts";
import { matchesString } from "./matchers.ts";
import { type HeaderLines, headerLinesOf, joinLines, type ReplayRequest } from "./request.ts";

/** Evaluates a format string; undefined if its value is not known. */
export type Formatter = (format: string) => string | undefined;

export const formatterOf =
  (request: ReplayRequest): Formatter =>
  (format) => {
    const parts = format.split(/(%[^%]*%)/).map((part) => {
      if (!part.startsWith("%")) return part;
      if (part === "%%") return "%";
      const name = /^%(?:REQ|REQUEST_HEADER)\(([\w:-]+)\)%$/.exec(part)?.[1];
      const lines = name === undefined ? [undefined] : headerLinesOf(request, name.toLowerCase());
      return lines.length > 1 ? undefined : joinLines(lines);
    });
    return parts.includes(undefined) ? undefined : parts.join("");
  };

/** Envoy joins repeated lines of these headers with commas. */
export const inlineHeaders: ReadonlySet<string> = new Set(
  `accept accept-encoding access-control-request-headers access-control-request-method authorization cache-control cdn-loop connection
  content-encoding content-type grpc-accept-encoding grpc-timeout if-match if-modified-since if-none-match if-range
  if-unmodified-since origin pragma referer te user-agent via x-client-trace-id x-forwarded-for x-forwarded-host x-forwarded-port
  x-forwarded-proto x-request-id`.split(/\s+/),
);

export function addHeader(headers: HeaderLines, name: string, value: string | undefined): void {
  const lines = [...(headers.get(name) ?? []), value];
  headers.set(name, inlineHeaders.has(name) ? [joinLines(lines.filter((line) => line !== ""))] : lines);
}

/** Removes headers, then overwrites, then appends, as Envoy does for a route or a weighted cluster. */
export function editHeaders(
  headers: HeaderLines,
  remove: readonly string[],
  add: readonly HeaderValueOption[],
  format: Formatter,
): void {
  for (const name of remove) headers.delete(name.toLowerCase());
  const edits = add.flatMap(({ header, appendAction, keepEmptyValue }) => {
    const name = header?.key.toLowerCase() ?? "";
    const value = format(header?.value ?? "");
    const isSkipped = appendAction === (headers.has(name) ? Action.ADD_IF_ABSENT : Action.OVERWRITE_IF_EXISTS);
    if (isSkipped || (value === "" && !keepEmptyValue)) return [];
    return [{ name, value, appends: appendAction === Action.APPEND_IF_EXISTS_OR_ADD }];
  });
  for (const { name, value, appends } of edits) if (!appends) headers.set(name, [value]);
  for (const { name, value, appends } of edits) if (appends) addHeader(headers, name, value);
}

export function mutateHeaders(headers: HeaderLines, mutations: readonly HeaderMutation[], format: Formatter): void {
  for (const { action } of mutations) {
    if (action.case === "remove") headers.delete(action.value.toLowerCase());
    if (action.case === "append")
      editHeaders(headers, [], [withKnownFields(HeaderValueOptionSchema, action.value)], format);
    if (action.case === "removeOnMatch")
      for (const name of headers.keys()) if (matchesString(action.value.keyMatcher, name)) headers.delete(name);
  }
}

export type HeaderDiff = {
  readonly set: readonly (readonly [name: string, value: string | undefined])[];
  readonly removed: readonly string[];
};

export const compareHeaders = (before: HeaderLines, after: HeaderLines): HeaderDiff => ({
  set: [...after]
    .filter(([name, lines]) => JSON.stringify(before.get(name)) !== JSON.stringify(lines))
    .map(([name, lines]) => [name, joinLines(lines)]),
  removed: [...before.keys()].filter((name) => !after.has(name)),
});

/** Describes changes of headers; empty if there are none. */
export function describeChanges({ set, removed }: HeaderDiff): string {
  const values = set.map(([name, value]) => (value === undefined ? name : `${name}: ${value}`));
  return [set.length > 0 && `sets ${values.join(", ")}`, removed.length > 0 && `removes ${removed.join(", ")}`]
    .filter(Boolean)
    .join("; ");
}
