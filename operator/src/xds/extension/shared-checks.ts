import { isIP } from "node:net";
import type { JsonValue } from "@bufbuild/protobuf";
import { DurationSchema } from "@bufbuild/protobuf/wkt";
import { CidrRangeSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/address_pb";
import {
  HeaderValueOptionSchema,
  KeyValueAppendSchema,
  KeyValueMutationSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import {
  type SubstitutionFormatString,
  SubstitutionFormatStringSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/substitution_format_string_pb";
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import { StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import { CidrRangeSchema as XdsCidrRangeSchema } from "@gatewright/crd-types/proto/xds/core/v3/cidr_pb";
import { StringMatcherSchema as XdsStringMatcherSchema } from "@gatewright/crd-types/proto/xds/type/matcher/v3/string_pb";
import { formatProblem, isFraming, isHeaderValue, isToken } from "../../core/lib/index.ts";
import { dataSourceCheck, inlineText } from "./data-source.ts";
import { checkEach, type MessageCheck, type Report } from "./visit.ts";

/** Why a filter may not make Envoy select the route again. */
export const otherRoute = "is not supported: the request could go to another route, past the filters of its own";

const caseOfRegex = "has no effect on safeRegex; write (?i) into the expression";

/** What fits into 64 bits as nanoseconds. */
const maxSeconds = 9_223_372_035n;

/** What Envoy's code refuses, beyond the rules of its API, in messages that many filters share. Each was seen on Envoy 1.40. */
export const sharedChecks: readonly MessageCheck[] = [
  dataSourceCheck,
  checkEach(SubstitutionFormatStringSchema, checkFormat),
  checkEach(StringMatcherSchema, ({ matchPattern, ignoreCase }, report) => {
    if (matchPattern.case === "safeRegex" && ignoreCase) report(["ignore_case"], caseOfRegex);
  }),
  checkEach(XdsStringMatcherSchema, ({ matchPattern, ignoreCase }, report) => {
    if (matchPattern.case === "safeRegex" && ignoreCase) report(["ignore_case"], caseOfRegex);
  }),
  checkEach(DurationSchema, ({ seconds, nanos }, report) => {
    if (seconds < 0n || nanos < 0) report([], "must not be negative");
    if (seconds > maxSeconds) report([], `is too long; the longest is ${maxSeconds}s`);
  }),
  ...[CidrRangeSchema, XdsCidrRangeSchema].map((schema) =>
    checkEach(schema, ({ addressPrefix }, report) => {
      if (isIP(addressPrefix) === 0 || addressPrefix.includes("%")) report(["address_prefix"], "must be an IP address");
    }),
  ),
  checkEach(HeaderValueOptionSchema, ({ header, append, appendAction }, report) => {
    // Envoy's field rules already require a key.
    if (header !== undefined && header.key !== "") checkChangeable(header.key, ["header", "key"], report);
    if (header !== undefined && header.value !== "" && header.rawValue.length > 0)
      report(["header", "raw_value"], "cannot be given together with value", "InvalidValue");
    if (!isHeaderValue(Buffer.from(header?.rawValue ?? []).toString("latin1")))
      report(["header", "raw_value"], "has control characters or is too long", "InvalidValue");
    checkCommands(header?.value ?? "", ["header", "value"], report);
    if (append !== undefined && appendAction !== 0) report(["append"], "cannot be given together with appendAction");
  }),
  checkEach(HeaderMutationSchema, ({ action }, report) => {
    if (action.case === "remove") checkChangeable(action.value, ["remove"], report);
  }),
  checkEach(KeyValueMutationSchema, ({ append, remove }, report) => {
    if (append === undefined && remove === "") report([], "needs one of: append, remove");
    if (append !== undefined && remove !== "") report(["remove"], "cannot be given together with append");
  }),
  checkEach(KeyValueAppendSchema, ({ record, entry }, report) => {
    if (entry !== undefined) report(["entry"], "is deprecated; use record");
    if (record === undefined) {
      report(["record"], "is missing");
      return;
    }
    const value = record.value?.kind;
    if (value?.case !== "stringValue") {
      report(["record", "value"], "must be a string");
      return;
    }
    checkCommands(value.value, ["record", "value"], report);
  }),
];

/** A text with commands such as `%REQ(x-tenant)%`. */
export function checkCommands(text: string, fields: readonly string[], report: Report): void {
  const problem = formatProblem(text);
  if (problem !== undefined) report(fields, problem.message, problem.reason);
}

/** Texts that Envoy puts into headers unchecked, by the names of their fields. A line break would begin another header. */
export function checkHeaderValues(values: Readonly<Record<string, string>>, report: Report): void {
  for (const [field, value] of Object.entries(values))
    if (!isHeaderValue(value)) report([field], "has control characters or is too long", "InvalidValue");
}

function checkFormat({ format }: SubstitutionFormatString, report: Report): void {
  if (format.case === "textFormat") checkCommands(format.value, ["text_format"], report);
  if (format.case === "textFormatSource") checkCommands(inlineText(format.value) ?? "", ["text_format_source"], report);
  if (format.case === "jsonFormat")
    for (const text of textsIn(format.value)) checkCommands(text, ["json_format"], report);
}

function textsIn(value: JsonValue): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

/**
 * Reports a header that a filter may not set or remove. Envoy accepts some such changes, but they break requests, even
 * those of other rules.
 */
export function checkChangeable(name: string, fields: readonly string[], report: Report): void {
  if (name.startsWith(":") || name.toLowerCase() === "host") report(fields, `may not be ${name}`);
  else if (isFraming(name)) report(fields, `may not be ${name}, which belongs to the connection`, "NotSupported");
  else if (!isToken(name)) report(fields, `${JSON.stringify(name)} is not the name of a header`, "InvalidValue");
}
