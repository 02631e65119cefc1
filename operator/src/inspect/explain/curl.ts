import { parseArgs } from "node:util";
import { invalidInput, type InvalidInput, withoutDotSegments } from "./target.ts";

/** What curl would send. Headers have the form `name: value`. */
export type CurlRequest = {
  readonly kind: "curl";
  readonly url: string;
  readonly method: string;
  readonly headers: readonly string[];
  readonly httpVersion: "1.1" | "2";
};

/** The curl options that we accept: those that we evaluate, and those that cannot change routing. */
const optionsWithValue = `request,X header,H data,d data-raw data-binary data-ascii data-urlencode json form,F upload-file,T user,u
  user-agent,A referer,e cookie,b url oauth2-bearer output,o write-out,w max-time,m connect-timeout resolve connect-to cacert cert,E key
  cookie-jar,c dump-header,D retry noproxy max-redirs`;
const switches = `head,I get,G silent,s show-error,S verbose,v include,i insecure,k location,L fail,f fail-with-body compressed globoff,g
  path-as-is http1.1 http2 http2-prior-knowledge no-buffer,N ipv4,4 ipv6,6 remote-name,O no-progress-meter`;

const parseOptionSpecs = (list: string, type: "string" | "boolean") =>
  list.split(/\s+/).map((entry) => {
    const [name = "", short] = entry.split(",");
    return [name, { type, ...(short !== undefined && { short }) }] as const;
  });
const options = Object.fromEntries([
  ...parseOptionSpecs(optionsWithValue, "string"),
  ...parseOptionSpecs(switches, "boolean"),
]);

type OptionValues = (...names: readonly string[]) => readonly string[];

/** Parses a command line of curl. Runs nothing and reads no files. */
export function parseCurl(line: string): CurlRequest | InvalidInput {
  const words = splitWords(line);
  if (words === undefined) return invalidInput("the curl command has an unclosed quote");
  const { tokens, positionals } = parseArgs({ args: words.slice(1), options, strict: false, tokens: true });
  const optionTokens = tokens.filter((token) => token.kind === "option");
  const unknown = optionTokens.find(({ name }) => !Object.hasOwn(options, name));
  if (unknown !== undefined) return invalidInput(`curl's option ${unknown.rawName} is not supported`);
  const optionValues: OptionValues = (...names) =>
    optionTokens.filter(({ name }) => names.includes(name)).map(({ value = "" }) => value);
  const [explicit, ...others] = [...positionals, ...optionValues("url")];
  if (explicit === undefined || others.length > 0) return invalidInput("the curl command must have exactly one URL");

  const data = optionTokens
    .filter(({ name }) => name.startsWith("data"))
    .map(({ name, value = "" }) => (name === "data-urlencode" ? formEncoded(value) : value));
  const inQuery = optionValues("get").length > 0 && data.length > 0;
  const readsFile = [...optionValues("header"), ...(inQuery ? data : [])].some((value) => value.startsWith("@"));
  if (readsFile || optionValues("cookie").some((value) => !value.includes("=")))
    return invalidInput("the curl command reads a part of the request from a file; write it out");
  if (optionValues("header").some((header) => /^host:\s*$/i.test(header)))
    return invalidInput("the curl command sends no Host header, so Envoy rejects the request");
  const isGlobbing = optionValues("globoff").length === 0;
  if (isGlobbing && /(?<!\\)(?:\{[^{}]*\}|\[\w+-\w+(?::\d+)?\])/.test(explicit))
    return invalidInput("curl expands {} and [] to several URLs; write one of them, or add --globoff");
  const url = effectiveUrl(isGlobbing ? explicit.replaceAll(/\\([[\]{}])/g, "$1") : explicit, optionValues);
  const bodyType = contentTypeOf(optionValues, data.length > 0 && !inQuery);
  const httpVersion = httpVersionOf(optionValues, url);
  const headers = headersOf(optionValues, bodyType, contentLengthOf(optionValues, inQuery ? [] : data));
  return {
    kind: "curl",
    url: inQuery ? `${url}${url.includes("?") ? "&" : "?"}${data.join("&")}` : url,
    method: optionValues("request").at(-1) ?? methodOf(optionValues, bodyType !== undefined),
    headers:
      httpVersion === "2"
        ? headers.filter((header) => !/^(?:transfer-encoding|connection|upgrade):/i.test(header))
        : headers,
    httpVersion,
  };
}

/** curl resolves dot segments, and appends an uploaded file's name to a path that ends in `/`. */
function effectiveUrl(explicit: string, optionValues: OptionValues): string {
  const whole = explicit.includes("://") ? explicit : `http://${explicit}`;
  const [, origin = "", path = "", rest = ""] = /^(.*?:\/\/[^/?#]*)([^?#]*)(.*)$/s.exec(whole) ?? [];
  const file =
    optionValues("upload-file")
      .at(-1)
      ?.replace(/^.*\/|^[-.]$/s, "") ?? "";
  const uploadPath =
    file !== "" && /^$|\/$/.test(path) ? (path || "/") + encodeURIComponent(file.toWellFormed()) : path;
  return (
    origin +
    (uploadPath === "" || optionValues("path-as-is").length > 0
      ? uploadPath
      : withoutDotSegments(uploadPath.split("/").slice(1))) +
    rest
  );
}

/** Over TLS, curl uses HTTP/2 by default, since Envoy offers it in every handshake. */
function httpVersionOf(optionValues: OptionValues, url: string): CurlRequest["httpVersion"] {
  if (optionValues("http1.1").length > 0) return "1.1";
  return /^https:/i.test(url) || optionValues("http2-prior-knowledge").length > 0 ? "2" : "1.1";
}

/** The `Content-Length` that curl would send. Undefined without a body, or for one that is chunked or in a file. */
function contentLengthOf(optionValues: OptionValues, data: readonly string[]): string | undefined {
  const parts = [...data, ...optionValues("json")];
  const isChunked = optionValues("header").some((header) => /^transfer-encoding:\s*chunked/i.test(header));
  if (parts.length === 0 || isChunked || parts.some((part) => part.startsWith("@"))) return undefined;
  return String(Buffer.byteLength(data.join("&") + optionValues("json").join("")));
}

function formEncoded(pair: string): string {
  const start = pair.indexOf("=") + 1;
  return pair.slice(0, start) + encodeURIComponent(pair.slice(start).toWellFormed()).replaceAll("%20", "+");
}

function contentTypeOf(optionValues: OptionValues, hasData: boolean): string | undefined {
  if (optionValues("json").length > 0) return "application/json";
  if (optionValues("form").length > 0) return "multipart/form-data; boundary=-";
  return hasData ? "application/x-www-form-urlencoded" : undefined;
}

function methodOf(optionValues: OptionValues, hasBody: boolean): string {
  if (optionValues("head").length > 0) return "HEAD";
  if (optionValues("upload-file").length > 0) return "PUT";
  return hasBody ? "POST" : "GET";
}

function headersOf(
  optionValues: OptionValues,
  bodyType: string | undefined,
  length: string | undefined,
): readonly string[] {
  const implicitHeaders = {
    "user-agent": optionValues("user-agent").at(-1) ?? "curl/8.0.0",
    accept: optionValues("json").length > 0 ? "application/json" : "*/*",
    "content-type": bodyType,
    "content-length": length,
    "accept-encoding": optionValues("compressed").length > 0 ? "deflate, gzip, br, zstd" : undefined,
    referer: optionValues("referer")
      .at(-1)
      ?.replace(/;auto$/, ""),
    cookie: optionValues("cookie").join("; "),
    authorization: [
      ...optionValues("user").map((user) => `Basic ${Buffer.from(user).toString("base64")}`),
      ...optionValues("oauth2-bearer").map((token) => `Bearer ${token}`),
    ].at(-1),
  };
  const explicit = optionValues("header");
  const names = new Set(explicit.map((header) => header.split(/[:;]/)[0]?.toLowerCase()));
  return [
    ...Object.entries(implicitHeaders).flatMap(([name, value]) =>
      value && !names.has(name) ? [`${name}: ${value}`] : [],
    ),
    // `name:` removes a header, and `name;` sends an empty one.
    ...explicit.filter((header) => !/^[^:]+:\s*$/.test(header)).map((header) => header.replace(/^([^:]+);$/, "$1:")),
  ];
}

const shellToken = /(\s+)|\$'((?:[^'\\]|\\.)*)'|'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|([^'"\\])/gsy;

/** Joins the continued lines of sh and PowerShell, or resolves the carets of "Copy as cURL (cmd)". */
const joinLines = (line: string): string =>
  /^[^']*\s\^["\r\n]/.test(line) ? line.replaceAll(/\^(?:\r?\n| |(.))/g, "$1") : line.replaceAll(/[\\`]\r?\n/g, "");

/** Splits as a shell does, without expansion, up to the first pipe. Undefined if a quote is not closed. */
function splitWords(line: string): string[] | undefined {
  const text = `${joinLines(line)} `;
  const words: string[] = [];
  let word: string | undefined;
  let length = 0;
  for (const [whole, space, ansi, single, double, escaped, plain] of text.matchAll(shellToken)) {
    length += whole.length;
    // Pasting into a text field turns line breaks into spaces, so `\ ` before a word is a line continuation.
    if (space !== undefined || plain === "|" || (escaped === " " && word === undefined)) {
      if (word !== undefined) words.push(word);
      if (plain === "|") return words;
      word = undefined;
    } else {
      const quoted = ansi?.replaceAll(/\\(['\\])/g, "$1") ?? double?.replaceAll(/\\(["\\$`])/g, "$1");
      word = (word ?? "") + (quoted ?? single ?? escaped ?? plain ?? "");
    }
  }
  return length === text.length && word === undefined ? words : undefined;
}
