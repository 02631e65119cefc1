// Keeps a client's text from forging fields of a text log. Envoy has no way to escape a value other than CEL, which
// costs more than the rest of the line. So a second logger takes the few requests whose text needs it.
import { CelSchema } from "@gatewright/crd-types/proto/envoy/extensions/formatter/cel/v3/cel_pb";
import { packAny } from "../../core/proto/index.ts";
import {
  allLogFilters,
  anyLogFilter,
  headerPatternFilter,
  headerPresenceFilter,
  type LogFilter,
  maybeMalformedFilter,
} from "./log-filter.ts";

/** The formatters that `escapedCel` needs. */
export const escapingFormatters = [
  { name: "envoy.formatter.cel", typedConfig: packAny(CelSchema, { celConfig: { enableStringFunctions: true } }) },
];

/** Text without control characters other than tabs, and without Unicode's line breaks and changes of direction. */
const readable = String.raw`r'^[\t -~\xa0-\x{2027}\x{202f}-\x{2065}\x{206a}-\x{10ffff}]*$'`;

/**
 * A command that logs a value of CEL with percent-encoding. Unlike a backslash, that cannot swallow the closing quote if
 * the value is cut to `length`. Text that is not readable is logged in hexadecimal, since CEL has no loops.
 */
export function escapedCel(value: string, { length = "", isWord = false } = {}): string {
  const encoded = String.raw`${value}.replace('"', '%22').replace('\\', '%5C').replace('\t', '%09')`;
  return `%CEL(${value}.matches(${readable}) ? ${encoded}${isWord ? ".replace(' ', '%20')" : ""} : 'hex:%x'.format([${value}]))${length}%`;
}

/** A part of a request: its value in CEL, and the headers that it comes from. A word must have no spaces either. */
type ClientText = {
  readonly value: string;
  readonly headers: readonly string[];
  readonly isWord: boolean;
  /** Envoy decodes it, so the path's percent-encoding can hide any character. */
  readonly isDecoded?: boolean;
};

const [path, originalPath] = [":path", "x-envoy-original-path"];

function firstHeaderOf(...names: readonly string[]): ClientText {
  const [first, second] = names.map((name) => JSON.stringify(name));
  const key = second === undefined ? first : `${first} in request.headers ? ${first} : ${second}`;
  const isWord = names.some((name) => [":method", path, originalPath].includes(name));
  return { value: `request.headers[${key}]`, headers: names, isWord };
}

const headerText = (names: string) => firstHeaderOf(...names.toLowerCase().split("?"));
const withoutQuery = (text: ClientText): ClientText => ({ ...text, value: `${text.value}.split('?')[0]` });

/** Envoy's commands that log a part of the request as the client wrote it. */
const textByCommand: Readonly<Record<string, (argument: string) => ClientText>> = {
  REQ: headerText,
  REQUEST_HEADER: headerText,
  STREAM_INFO_REQ: headerText,
  REQ_WITHOUT_QUERY: (names) => withoutQuery(headerText(names)),
  PATH: (argument) => {
    const [query, source] = argument.split(":");
    const text = firstHeaderOf(
      ...(source === "PATH" ? [path] : source === "ORIG" ? [originalPath] : [originalPath, path]),
    );
    return query === "NQ" ? withoutQuery(text) : text;
  },
  QUERY_PARAMS: (form) => ({ value: "request.query", headers: [path], isWord: true, isDecoded: form === "DECODED" }),
  QUERY_PARAM: (name) => {
    const pattern = JSON.stringify(String.raw`(?:[^&]*&)*?\Q${name}\E=([^&]*).*`);
    return { value: `re.capture(request.query, ${pattern})`, headers: [path], isWord: true, isDecoded: true };
  },
};

const commandPattern = /%%|%([A-Z\d_]+)(?:\((.*?)\))?(:\d+)?%/g;

/** The percent-encoding of quotes, backslashes, and what is not `readable`. */
const encodedOddText = "(?i).*%(22|5c|[01]|7f|c2%[89]|e2%80%a[89a-e]|e2%81%a[6-9]).*";

/** Envoy refuses a request with odd text in these, but over HTTP/3 it still logs that text. */
const validatedHeaders = new Set([":method", ":authority"]);

export type EscapedFormat = {
  readonly format: string;
  /** Matches the requests that need `format`. */
  readonly isOdd: LogFilter;
  /** Matches all others. */
  readonly isPlain: LogFilter;
};

/** Undefined if the format has no text of the client. */
export function escapeClientText(original: string): EscapedFormat | undefined {
  const texts: ClientText[] = [];
  const format = original.replace(commandPattern, (whole, command = "", argument = "", length = "") => {
    const text = textByCommand[command]?.(argument);
    if (text === undefined) return whole;
    texts.push(text);
    return escapedCel(text.value, { length, isWord: text.isWord });
  });
  if (texts.length === 0) return undefined;
  const names = [...new Set(texts.flatMap(({ headers }) => headers))];
  const words = new Set(texts.flatMap(({ headers, isWord }) => (isWord ? headers : [])));
  function tests(isPlain: boolean): LogFilter[] {
    const [each, unless] = isPlain ? [allLogFilters, anyLogFilter] : [anyLogFilter, allLogFilters];
    const test = (name: string) =>
      headerPatternFilter(name, String.raw`[${words.has(name) ? "" : " "}!#-\[\]-~]*`, isPlain);
    // A regular expression takes 1,000 instructions in each logger, so cheaper tests come first where they can decide.
    const validated = names.filter((name) => validatedHeaders.has(name));
    return [
      ...(validated.length > 0 ? [unless([maybeMalformedFilter(!isPlain), each(validated.map(test))])] : []),
      ...names
        .filter((name) => !validatedHeaders.has(name))
        .map((name) =>
          name === originalPath ? unless([headerPresenceFilter(name, !isPlain), test(name)]) : test(name),
        ),
      ...(texts.some(({ isDecoded }) => isDecoded) ? [headerPatternFilter(path, encodedOddText, !isPlain)] : []),
    ];
  }
  return { format, isOdd: anyLogFilter(tests(false)), isPlain: allLogFilters(tests(true)) };
}
