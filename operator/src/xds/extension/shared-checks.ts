import { isIP } from "node:net";
import type { JsonValue } from "@bufbuild/protobuf";
import { DurationSchema } from "@bufbuild/protobuf/wkt";
import { CidrRangeSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/address_pb";
import {
  DataSourceSchema,
  HeaderValueOptionSchema,
  KeyValueAppendSchema,
  KeyValueMutationSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import {
  type SubstitutionFormatString,
  SubstitutionFormatStringSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/substitution_format_string_pb";
import { HeaderMutationSchema } from "@gatewright/crd-types/proto/envoy/config/common/mutation_rules/v3/mutation_rules_pb";
import { Config_KeyValuePairSchema as FromHeaderSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/header_to_metadata/v3/header_to_metadata_pb";
import { JsonToMetadata_KeyValuePairSchema as FromJsonSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/json_to_metadata/v3/json_to_metadata_pb";
import {
  ConfigSchema as SetMetadataSchema,
  MetadataSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_metadata/v3/set_metadata_pb";
import { StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import { CidrRangeSchema as XdsCidrRangeSchema } from "@gatewright/crd-types/proto/xds/core/v3/cidr_pb";
import { StringMatcherSchema as XdsStringMatcherSchema } from "@gatewright/crd-types/proto/xds/type/matcher/v3/string_pb";
import { type FormatContext, isHeaderValue } from "../../core/envoy-facts/index.ts";
import {
  checkEach,
  checkFormatString,
  checkHeaderIsMutable,
  inlineText,
  type MessageCheck,
  type ReportField,
} from "../../filters/index.ts";

const ignoreCaseOnRegexMessage = "has no effect on safeRegex; put (?i) at the start of the regex";

/** The longest duration, in seconds, that fits into 64 bits as nanoseconds. */
const maxSeconds = 9_223_372_035n;

/** Rejects data sources that read the proxy's files or environment, which contain its keys. */
const dataSourceCheck: MessageCheck = checkEach(DataSourceSchema, ({ specifier, watchedDirectory }, report) => {
  const message = "is not supported; give the content";
  if (specifier.case === "filename") report(["filename"], message, "NotSupported");
  if (specifier.case === "environmentVariable") report(["environment_variable"], message, "NotSupported");
  if (watchedDirectory !== undefined) report(["watched_directory"], message, "NotSupported");
});

/** What Envoy's code refuses, beyond the rules of its API, in messages that many filters share. Each was seen on Envoy 1.40. */
export const sharedChecks = (context: FormatContext): readonly MessageCheck[] => [
  // Our rate limits read their keys from metadata in these namespaces. A filter that wrote there could use up the
  // limits of others.
  ...[SetMetadataSchema, MetadataSchema, FromHeaderSchema, FromJsonSchema].map((schema) =>
    checkEach(schema, ({ metadataNamespace }, report) => {
      if (/^gatewright\.(?:listener|route)\b/.test(metadataNamespace))
        report(["metadata_namespace"], "is reserved for Gatewright", "NotSupported");
    }),
  ),
  dataSourceCheck,
  checkEach(SubstitutionFormatStringSchema, (format, report) => checkFormat(format, report, context)),
  ...[StringMatcherSchema, XdsStringMatcherSchema].map((schema) =>
    checkEach(schema, ({ matchPattern, ignoreCase }, report) => {
      if (matchPattern.case === "safeRegex" && ignoreCase) report(["ignore_case"], ignoreCaseOnRegexMessage);
    }),
  ),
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
    if (header !== undefined && header.key !== "") checkHeaderIsMutable(header.key, ["header", "key"], report);
    if (header !== undefined && header.value !== "" && header.rawValue.length > 0)
      report(["header", "raw_value"], "cannot be given together with value", "InvalidValue");
    if (!isHeaderValue(Buffer.from(header?.rawValue ?? []).toString("latin1")))
      report(["header", "raw_value"], "has control characters or is too long", "InvalidValue");
    checkFormatString(header?.value ?? "", ["header", "value"], report, context);
    if (append !== undefined && appendAction !== 0) report(["append"], "cannot be given together with appendAction");
  }),
  checkEach(HeaderMutationSchema, ({ action }, report) => {
    if (action.case === "remove") checkHeaderIsMutable(action.value, ["remove"], report);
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
    checkFormatString(value.value, ["record", "value"], report);
  }),
];

function checkFormat({ format }: SubstitutionFormatString, report: ReportField, context: FormatContext): void {
  if (format.case === "textFormat") checkFormatString(format.value, ["text_format"], report, context);
  if (format.case === "textFormatSource")
    checkFormatString(inlineText(format.value) ?? "", ["text_format_source"], report, context);
  if (format.case === "jsonFormat")
    for (const text of stringsIn(format.value)) checkFormatString(text, ["json_format"], report, context);
}

function stringsIn(value: JsonValue): readonly string[] {
  if (typeof value === "string") return [value];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}
