// Helpers that validate the Envoy config of an HTTPFilter, for what Envoy would reject or we do not support.
import { type DescMessage, isMessage, type Message, type MessageShape } from "@bufbuild/protobuf";
import type { DataSource } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { ExtensionProblemReason } from "../../core/ir/index.ts";
import {
  type FormatContext,
  formatProblem,
  isFramingHeader,
  isHeaderValue,
  isToken,
} from "../../core/envoy-facts/index.ts";

/** Reports a problem at a field path in the current message. An empty path means the message itself. */
export type ReportField = (
  fields: readonly (string | number)[],
  message: string,
  reason?: ExtensionProblemReason,
) => void;

/** Visits the messages of one type at any depth of a configuration. */
export type MessageCheck = {
  readonly typeName: string;
  readonly check: (message: Message, report: ReportField) => void;
};

export function checkEach<Desc extends DescMessage>(
  schema: Desc,
  check: (message: MessageShape<Desc>, report: ReportField) => void,
): MessageCheck {
  return {
    typeName: schema.typeName,
    check: (message, report) => {
      if (isMessage(message, schema)) check(message, report);
    },
  };
}

/** Why a filter may not make Envoy select the route again. */
export const reroutingUnsupportedMessage =
  "is not supported: the request could go to another route, and bypass the filters of its original route";

/** Checks a format string with commands such as `%REQ(x-tenant)%`. */
export function checkFormatString(
  text: string,
  fields: readonly string[],
  report: ReportField,
  context?: FormatContext,
): void {
  const problem = formatProblem(text, context);
  if (problem !== undefined) report(fields, problem.message, problem.reason);
}

/** Checks texts that Envoy puts into headers as they are, where a line break would begin another header. */
export function checkHeaderValues(values: Readonly<Record<string, string>>, report: ReportField): void {
  for (const [field, value] of Object.entries(values))
    if (!isHeaderValue(value)) report([field], "has control characters or is too long", "InvalidValue");
}

/**
 * Reports a header that a filter may not set or remove. Envoy accepts some such changes, but they break requests, even
 * those of other rules.
 */
export function checkHeaderIsMutable(name: string, fields: readonly string[], report: ReportField): void {
  if (name.startsWith(":") || name.toLowerCase() === "host") report(fields, `may not be ${name}`);
  else if (isFramingHeader(name)) report(fields, `may not be ${name}, which is a connection header`, "NotSupported");
  else if (!isToken(name)) report(fields, `${JSON.stringify(name)} is not a valid header name`, "InvalidValue");
}

/** The text of a data source. Undefined if the source is absent or not inline. */
export function inlineText(source: DataSource | undefined): string | undefined {
  const specifier = source?.specifier;
  if (specifier?.case === "inlineString") return specifier.value;
  return specifier?.case === "inlineBytes" ? Buffer.from(specifier.value).toString() : undefined;
}

export const dictionaryUnsupportedMessage = "is not supported: an invalid dictionary crashes Envoy";
