import type { HTTPHeader, HTTPHeaderFilter } from "@gatewright/crd-types/gateway/v1";
import type { Header, HeaderChange } from "../../../core/ir/index.ts";
import {
  ignoredHeaderWarning,
  isFramingHeader,
  isHeaderValue,
  isToken,
  literalGroupWarning,
} from "../../../core/envoy-facts/index.ts";
import type { RuleReport } from "../report.ts";

/** A host, with a port or without. */
const isAuthority = (text: string): boolean => text.length <= 259 && /^[A-Za-z0-9._-]+(:[0-9]{1,5})?$/.test(text);

/** Envoy's variables, such as `%REQ(host)%` and `%START_TIME%`, but no percent-encoded text. */
const variablePattern = /%(?:[A-Z][A-Z_]{2,}\([^()]*\)|[A-Z]{3,}(?:_[A-Z\d]+)+|HOSTNAME|PROTOCOL|DURATION)(?::\d+)?%/;

export type TranslatedChange = {
  readonly change?: HeaderChange;
  /** Envoy accepts a new `Host` only as a rewrite, not as a header change. */
  readonly host?: string;
};

/** Translates the valid part of a header modifier and reports the rest. */
export function translateHeaderChange(
  filter: HTTPHeaderFilter,
  field: string,
  report: RuleReport,
  direction: "request" | "response",
): TranslatedChange {
  const listByHeader = new Map<string, "set" | "add" | "remove">();
  let host: string | undefined;

  /** Whether the header `writtenName` may be changed by `list`, and is not changed already. */
  function claimHeader(writtenName: string, list: "set" | "add" | "remove", at: string): boolean {
    const warning = ignoredHeaderWarning(writtenName, list, direction);
    if (warning !== undefined) {
      report.warn(at, warning);
      return false;
    }
    const name = writtenName.toLowerCase();
    const owner = listByHeader.get(name);
    // If a name occurs twice in one list, compared case-insensitively, the first entry counts. In two lists, the
    // actions contradict.
    if (owner === list) return false;
    if (owner !== undefined)
      report.refuse(at, `${writtenName} is already in ${owner}: a header can have only one action`);
    else if (!isToken(name)) report.refuse(at, `${JSON.stringify(writtenName)} is not a valid header name`);
    else if (isFramingHeader(name))
      report.refuse(at, `${writtenName} is a connection header and cannot be changed; delete the entry`);
    else if (name === "host" && (direction === "response" || list !== "set"))
      report.refuse(at, "host cannot be changed here: use urlRewrite.hostname");
    listByHeader.set(name, list);
    return owner === undefined;
  }

  function translateEntries(list: "set" | "add", entries: readonly HTTPHeader[] = []): readonly Header[] {
    return entries.flatMap(({ name, value }, index) => {
      const at = `${field}.${list}[${index}]`;
      const lower = name.toLowerCase();
      if (!claimHeader(name, list, `${at}.name`)) return [];
      if (value === "" || !isHeaderValue(value)) {
        report.refuse(`${at}.value`, value === "" ? "is empty" : "has control characters or is too long");
        return [];
      }
      const [variable] = variablePattern.exec(value) ?? [];
      const literal = variable
        ? `${variable} is sent as literal text; to send its value, use an HTTPFilter with headerMutation`
        : literalGroupWarning(value);
      if (literal !== undefined) report.warn(`${at}.value`, literal, "literal-variable");
      if (lower !== "host") return [{ name: lower, value }];
      if (!isAuthority(value)) report.refuse(`${at}.value`, `${JSON.stringify(value)} is not a host`);
      host = value;
      return [];
    });
  }

  const change: HeaderChange = {
    set: translateEntries("set", filter.set),
    add: translateEntries("add", filter.add),
    remove: (filter.remove ?? [])
      .filter((name, index) => claimHeader(name, "remove", `${field}.remove[${index}]`))
      .map((name) => name.toLowerCase()),
  };
  const isEmpty = change.set.length === 0 && change.add.length === 0 && change.remove.length === 0;
  return { ...(!isEmpty && { change }), ...(host !== undefined && { host }) };
}
