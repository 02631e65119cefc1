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

const optionsOf = (list: string, type: "string" | "boolean") =>
  list.split(/\s+/).map((entry) => {
    const [name = "", short] = entry.split(",");
    return [name, { type, ...(short !== undefined && { short }) }] as const;
  });
const options = Object.fromEntries([...optionsOf(optionsWithValue, "string"), ...optionsOf(switches, "boolean")]);

type OptionValues = (...names: readonly string[]) => readonly string[];

/** Parses a command line of curl. Runs nothing and reads no files. */
export function parseCurl(line: string): CurlRequest | InvalidInput {
  const words = splitWords(line);
  if (words === undefined) return invalidInput("the curl command has an unclosed quote");
  const { tokens, positionals } = parseArgs({ args: words.slice(1), options, strict: false, tokens: true });
  const given = tokens.filter((token) => token.kind === "option");
  const unknown = given.find(({ name }) => !Object.hasOwn(options, name));
  if (unknown !== undefined) return invalidInput(`curl's option ${unknown.rawName} is not supported`);
  const values: OptionValues = (...names) =>
    given.filter(({ name }) => names.includes(name)).map(({ value = "" }) => value);
  const [stated, ...others] = [...positionals, ...values("url")];
  if (stated === undefined || others.length > 0) return invalidInput("the curl command must have exactly one URL");

  const data = given
    .filter(({ name }) => name.startsWith("data"))
    .map(({ name, value = "" }) => (name === "data-urlencode" ? formEncoded(value) : value));
  const inQuery = values("get").length > 0 && data.length > 0;
  const readsFile = [...values("header"), ...(inQuery ? data : [])].some((value) => value.startsWith("@"));
  if (readsFile || values("cookie").some((value) => !value.includes("=")))
    return invalidInput("the curl command reads a part of the request from a file; write it out");
  if (values("header").some((header) => /^host:\s*$/i.test(header)))
    return invalidInput("the curl command sends no Host header, so Envoy rejects the request");
  const isGlobbing = values("globoff").length === 0;
  if (isGlobbing && /(?<!\\)(?:\{[^{}]*\}|\[\w+-\w+(?::\d+)?\])/.test(stated))
    return invalidInput("curl expands {} and [] to several URLs; write one of them, or add --globoff");
  const url = urlOf(isGlobbing ? stated.replaceAll(/\\([[\]{}])/g, "$1") : stated, values);
  const bodyType = bodyTypeOf(values, data.length > 0 && !inQuery);
  const httpVersion = versionOf(values, url);
  const headers = headersOf(values, bodyType, lengthOf(values, inQuery ? [] : data));
  return {
    kind: "curl",
    url: inQuery ? `${url}${url.includes("?") ? "&" : "?"}${data.join("&")}` : url,
    method: values("request").at(-1) ?? methodOf(values, bodyType !== undefined),
    headers:
      httpVersion === "2"
        ? headers.filter((header) => !/^(?:transfer-encoding|connection|upgrade):/i.test(header))
        : headers,
    httpVersion,
  };
}

/** curl resolves dot segments, and appends an uploaded file's name to a path that ends in `/`. */
function urlOf(stated: string, values: OptionValues): string {
  const whole = stated.includes("://") ? stated : `http://${stated}`;
  const [, origin = "", path = "", rest = ""] = /^(.*?:\/\/[^/?#]*)([^?#]*)(.*)$/s.exec(whole) ?? [];
  const file =
    values("upload-file")
      .at(-1)
      ?.replace(/^.*\/|^[-.]$/s, "") ?? "";
  const named = file !== "" && /^$|\/$/.test(path) ? (path || "/") + encodeURIComponent(file.toWellFormed()) : path;
  return (
    origin +
    (named === "" || values("path-as-is").length > 0 ? named : withoutDotSegments(named.split("/").slice(1))) +
    rest
  );
}

/** Over TLS, curl uses HTTP/2 by default, since Envoy offers it in every handshake. */
function versionOf(values: OptionValues, url: string): CurlRequest["httpVersion"] {
  if (values("http1.1").length > 0) return "1.1";
  return /^https:/i.test(url) || values("http2-prior-knowledge").length > 0 ? "2" : "1.1";
}

/** The `Content-Length` that curl would send. Undefined without a body, or for one that is chunked or in a file. */
function lengthOf(values: OptionValues, data: readonly string[]): string | undefined {
  const parts = [...data, ...values("json")];
  const isChunked = values("header").some((header) => /^transfer-encoding:\s*chunked/i.test(header));
  if (parts.length === 0 || isChunked || parts.some((part) => part.startsWith("@"))) return undefined;
  return String(Buffer.byteLength(data.join("&") + values("json").join("")));
}

function formEncoded(pair: string): string {
  const start = pair.indexOf("=") + 1;
  return pair.slice(0, start) + encodeURIComponent(pair.slice(start).toWellFormed()).replaceAll("%20", "+");
}

function bodyTypeOf(values: OptionValues, hasData: boolean): string | undefined {
  if (values("json").length > 0) return "application/json";
  if (values("form").length > 0) return "multipart/form-data; boundary=-";
  return hasData ? "application/x-www-form-urlencoded" : undefined;
}

function methodOf(values: OptionValues, hasBody: boolean): string {
  if (values("head").length > 0) return "HEAD";
  if (values("upload-file").length > 0) return "PUT";
  return hasBody ? "POST" : "GET";
}

function headersOf(values: OptionValues, bodyType: string | undefined, length: string | undefined): readonly string[] {
  const implied = {
    "user-agent": values("user-agent").at(-1) ?? "curl/8.0.0",
    accept: values("json").length > 0 ? "application/json" : "*/*",
    "content-type": bodyType,
    "content-length": length,
    "accept-encoding": values("compressed").length > 0 ? "deflate, gzip, br, zstd" : undefined,
    referer: values("referer")
      .at(-1)
      ?.replace(/;auto$/, ""),
    cookie: values("cookie").join("; "),
    authorization: [
      ...values("user").map((user) => `Basic ${Buffer.from(user).toString("base64")}`),
      ...values("oauth2-bearer").map((token) => `Bearer ${token}`),
    ].at(-1),
  };
  const stated = values("header");
  const names = new Set(stated.map((header) => header.split(/[:;]/)[0]?.toLowerCase()));
  return [
    ...Object.entries(implied).flatMap(([name, value]) => (value && !names.has(name) ? [`${name}: ${value}`] : [])),
    // `name:` removes a header, and `name;` sends an empty one.
    ...stated.filter((header) => !/^[^:]+:\s*$/.test(header)).map((header) => header.replace(/^([^:]+);$/, "$1:")),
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
