// Parses the common directives of ingress-nginx's snippet annotations into statements that the import can convert.
// Snippets are never run or copied. `mayGuard` marks an unknown directive that may restrict access.
import { escapeRegex } from "../../../core/regex/index.ts";
import { isFramingHeader, isToken } from "../../../core/envoy-facts/index.ts";
import { type Directive, parseDirectives } from "./directives.ts";
import { re2GroupCount } from "./patterns.ts";
import { headerOfVariable, hostVariables, normalizeCidr, parseBytes, parseCount, schemeVariables } from "./values.ts";

/** A test of the nginx variable `uri`, `request_uri`, `request_method`, `host`, `scheme` or `http_NAME`. */
export type NginxCondition = { readonly variable: string; readonly pattern: string; readonly isNegated?: boolean };

export type NginxHeaderEdit = {
  readonly kind: "header";
  readonly of: "request" | "response";
  readonly name: string;
  /** The header's value, which may have variables. An empty one removes the header. */
  readonly value: string;
  readonly isAdded?: boolean;
};
export type AddressRule = { readonly kind: "address"; readonly allows: boolean; readonly range: string };
type NginxDenial = { readonly kind: "denial"; readonly status: number; readonly when?: NginxCondition };
/** A redirect if it has a status, else a rewrite. `pattern` selects paths, and has the groups for `target`. */
export type NginxRewrite = {
  readonly kind: "rewrite";
  readonly pattern: string;
  readonly target: string;
  readonly keepsQuery: boolean;
  readonly status?: number;
  /** Set for a status of 2xx, which returns a body instead of a redirect. */
  readonly content?: { readonly body: string; readonly contentType: string };
  readonly when?: NginxCondition;
};

type ParsedDirective =
  | NginxHeaderEdit
  | AddressRule
  | NginxDenial
  | NginxRewrite
  | { readonly kind: "annotation"; readonly name: string; readonly value: string }
  | { readonly kind: "cache"; readonly name: string; readonly args: readonly string[] }
  | { readonly kind: "limit"; readonly zone: string; readonly burst: number }
  | { readonly kind: "unknown"; readonly text: string; readonly mayGuard: boolean; readonly advice: string };

/** One thing that nginx is configured to do. `topic` is the annotation or ConfigMap key that it comes from. */
export type NginxStatement = ParsedDirective & { readonly topic: string };

export const statementsOfKind = <K extends NginxStatement["kind"]>(statements: readonly NginxStatement[], kind: K) =>
  statements.filter((each): each is Extract<NginxStatement, { kind: K }> => each.kind === kind);

export function parseSnippet(topic: string, text: string | undefined): readonly NginxStatement[] {
  if (text === undefined) return [];
  const directives = parseDirectives(text) ?? [{ name: "", args: [], text }];
  const fixedResponse = /^(?:configuration|server)-/.test(topic) ? parseFixedResponse(directives) : undefined;
  if (fixedResponse !== undefined) return [{ ...fixedResponse, topic }];
  // Whether a directive such as `proxy_set_header` has no effect because it is in a server or http snippet. nginx
  // inherits these only into locations that have none, and ingress-nginx gives some to every location.
  const isOverridden = ({ name }: Directive) => /^(?:server|http)-/.test(topic) && name.endsWith("_set_header");
  return directives
    .filter((each) => !isOverridden(each))
    .flatMap((each) => parseKnownDirective(each) ?? [unknownDirective(each)])
    .map((parsed) => ({ ...parsed, topic }));
}

type ParsedDirectives = readonly ParsedDirective[] | undefined;

const ignorableDirectives =
  /^(?:proxy_(?:http_version|(?:request_)?buffer\w*|busy\w+|max_temp\w+|cache_bypass)|client_\w+_buffer_size|server_tokens|log_not_found|access_log|chunked_transfer_encoding|keepalive_\w+|tcp_no\w+|limit_req_zone)$/;

/**
 * Whether a directive configures the cache. A bypass for upgrades, or for clients that decline a stored response, does
 * not count, because our `cache` does that anyway.
 */
const isAboutCache = ({ name, args }: Directive): boolean =>
  /^proxy_(?:cache(?:_\w+)?|no_cache)$/.test(name) &&
  !(name === "proxy_cache_bypass" && args.every((arg) => /^\$http_(?:upgrade|pragma|cache_control)$/.test(arg)));

function parseKnownDirective(directive: Directive): ParsedDirectives {
  const { name, args, block } = directive;
  if (block === undefined && isAboutCache(directive)) return [{ kind: "cache", name, args }];
  if (block === undefined) return ignorableDirectives.test(name) ? [] : directiveParsers.get(name)?.(args);
  const when = name === "if" ? ifCondition(args) : name === "location" ? locationCondition(args) : undefined;
  const inner = flattenIfAllParsed(block.map(parseKnownDirective));
  if (when === undefined || re2GroupCount(when.pattern) === undefined) return undefined;
  if (when.variable === "request_method" && when.pattern === "^OPTIONS$" && !when.isNegated && inner === undefined)
    return parsePreflightBlock(block);
  const fixedResponse = name === "location" ? parseFixedResponse(block, args.at(-1)) : undefined;
  if (fixedResponse !== undefined) return applyCondition(fixedResponse, when);
  // An empty location has no backend, so nginx looks for a file and returns 404.
  if (name === "location" && inner?.length === 0) return [{ kind: "denial", status: 404, when }];
  return inner && flattenIfAllParsed(inner.map((parsed) => applyCondition(parsed, when)));
}

const flattenIfAllParsed = (parts: readonly ParsedDirectives[]): ParsedDirectives =>
  parts.includes(undefined) ? undefined : parts.flatMap((part) => part ?? []);

function applyCondition(parsed: ParsedDirective, when: NginxCondition): ParsedDirectives {
  if ("when" in parsed) return undefined;
  if (parsed.kind === "denial") return [{ ...parsed, when }];
  if (parsed.kind === "address" && !parsed.allows && parsed.range === "all")
    return [{ kind: "denial", status: 403, when }];
  if (parsed.kind !== "rewrite" || parsed.status === undefined) return undefined;
  if (when.variable === "http_x_forwarded_proto") return [{ ...parsed, when: { ...when, variable: "scheme" } }];
  if (when.variable === "host" || when.variable === "scheme") return [{ ...parsed, when }];
  return when.variable === "uri" && !when.isNegated && parsed.pattern === "^"
    ? [{ ...parsed, pattern: when.pattern }]
    : undefined;
}

function ifCondition(args: readonly string[]): NginxCondition | undefined {
  const [, name = "", operator = "", operand = ""] =
    /^\(\n?\$(\w+)\n(!?(?:=|~\*?))\n(.*?)\n?\)$/.exec(args.join("\n")) ?? [];
  const variable = hostVariables.includes(name) ? "host" : schemeVariables.includes(name) ? "scheme" : name;
  if (!/^(?:uri|request_uri|request_method|host|scheme)$/.test(variable) && !headerOfVariable(variable))
    return undefined;
  if (operator.endsWith("=") && operand.includes("$")) return undefined;
  return {
    variable,
    pattern: patternForOperator(operator.replace("!", ""), operand),
    isNegated: operator.startsWith("!"),
  };
}

function locationCondition(args: readonly string[]): NginxCondition | undefined {
  const [, operator = "", path] = /^(=|~\*?|\^~)?\n?([^@\n].*)$/.exec(args.join("\n")) ?? [];
  return path === undefined ? undefined : { variable: "uri", pattern: patternForOperator(operator, path) };
}

/** The pattern for an operator of `if`, `location` or `map`. */
export function patternForOperator(operator: string, operand: string): string {
  if (operator.startsWith("~")) return operator === "~*" ? `(?i)${operand}` : operand;
  return `^${escapeRegex(operand)}${operator === "=" ? "$" : ""}`;
}

/** Reads a block that answers CORS preflights, which means the same as the annotations for CORS. */
function parsePreflightBlock(block: readonly Directive[]): ParsedDirectives {
  const edits = flattenIfAllParsed(block.slice(0, -1).map(parseKnownDirective));
  if (!/^return\s+20[04]\b/.test(block.at(-1)?.text ?? "") || edits?.every(({ kind }) => kind === "header") !== true)
    return undefined;
  const stated = edits.flatMap((edit) =>
    edit.kind === "header" && edit.name.startsWith("access-control-")
      ? [annotation(edit.name.replace("access-control", "cors"), edit.value)]
      : [],
  );
  if (!stated.some(({ name }) => name === "cors-allow-origin") || stated.some(({ value }) => value.includes("$")))
    return undefined;
  return [annotation("enable-cors", "true"), annotation("cors-allow-credentials", "false"), ...stated];
}

const annotation = (name: string, value: string) => ({ kind: "annotation", name, value }) as const;

function parseHeaderEdit(of: NginxHeaderEdit["of"], stated = "", value = "", isAdded = false): ParsedDirectives {
  const name = stated.toLowerCase();
  if (!isToken(name) || /^-|\*/.test(name)) return undefined;
  // Envoy handles upgrades and framing itself.
  if (isFramingHeader(name) || name === "upgrade") return [];
  if (name === "host") return hostVariables.includes(value.slice(1)) ? [] : [annotation("upstream-vhost", value)];
  return [{ kind: "header", of, name, value, isAdded }];
}

const headerLinesParser = (of: NginxHeaderEdit["of"]) => (args: readonly string[]) =>
  flattenIfAllParsed(
    args.map((line) =>
      parseHeaderEdit(
        of,
        line.split(":", 1)[0]?.trim(),
        /:(.*)/s
          .exec(line)?.[1]
          ?.trim()
          .replaceAll(/\s*\n\s*/g, " "),
      ),
    ),
  );

const addressRuleParser =
  (allows: boolean) =>
  ([text = ""]: readonly string[]): ParsedDirectives => {
    const range = text === "all" ? text : normalizeCidr(text);
    return range === undefined ? undefined : [{ kind: "address", allows, range }];
  };

const timeoutParser =
  (name: string) =>
  ([text = ""]: readonly string[]): ParsedDirectives => {
    const [, count, unit = ""] = /^(\d+)([smhd]?)$/.exec(text) ?? [];
    return count === undefined
      ? undefined
      : [annotation(name, String(Number(count) * ({ m: 60, h: 3600, d: 86_400 }[unit] ?? 1)))];
  };

function parseReturn([code, target]: readonly string[]): ParsedDirectives {
  const status = parseCount(code) ?? 0;
  if (status >= 400) return [{ kind: "denial", status }];
  return status > 300 && target !== undefined
    ? [{ kind: "rewrite", pattern: "^", target, status, keepsQuery: false }]
    : undefined;
}

/** Content types by a path's extension, which nginx prefers to `default_type`. */
const typesByExtension = new Map([
  ["txt", "text/plain"],
  ["html", "text/html"],
  ["json", "application/json"],
  ["xml", "text/xml"],
]);

/** Reads directives that do nothing but return 2xx with a fixed body. Returns undefined for any others. */
function parseFixedResponse(directives: readonly Directive[], path = ""): NginxRewrite | undefined {
  const [last, second] = directives.filter(({ name }) => name === "return");
  const [code, body = ""] = last?.args ?? [];
  const status = parseCount(code) ?? 0;
  const stated = directives.find(({ name, args }) => name === "add_header" && /^content-type$/i.test(args[0] ?? ""));
  const fallback = directives.find(({ name }) => name === "default_type");
  const hasNoOtherDirectives = directives.every(
    (each) => [last, stated, fallback].includes(each) || ignorableDirectives.test(each.name),
  );
  if (status < 200 || status > 204 || second !== undefined || !hasNoOtherDirectives || body.includes("$"))
    return undefined;
  const ofPath = typesByExtension.get(/\.(\w+)\$?$/.exec(path)?.[1] ?? "");
  const contentType = stated?.args[1] ?? ofPath ?? fallback?.args[0] ?? "text/html";
  return { kind: "rewrite", pattern: "^", target: "", keepsQuery: false, status, content: { body, contentType } };
}

/** Reads the directive `rewrite`: https://nginx.org/en/docs/http/ngx_http_rewrite_module.html#rewrite */
export function parseRewrite(pattern: string, target: string, flag = "break"): NginxRewrite {
  const isRedirect = flag === "permanent" || flag === "redirect" || /^(?:https?:\/\/|\$scheme)/.test(target);
  return {
    kind: "rewrite",
    pattern,
    target: target.replace(/\?$/, ""),
    keepsQuery: !target.endsWith("?"),
    ...(isRedirect && { status: flag === "permanent" ? 301 : 302 }),
  };
}

function parseRewriteDirective([pattern = "", target = "", flag = "last"]: readonly string[]): ParsedDirectives {
  const rewrite = parseRewrite(pattern, target, flag);
  // A rewrite that is not a redirect is supported only with `break`: after `last`, nginx selects a location again.
  return re2GroupCount(pattern) !== undefined && (rewrite.status !== undefined || flag === "break")
    ? [rewrite]
    : undefined;
}

function parseLimitReq(args: readonly string[]): ParsedDirectives {
  const option = (name: string) => args.find((arg) => arg.startsWith(`${name}=`))?.slice(name.length + 1);
  return [{ kind: "limit", zone: option("zone") ?? "", burst: parseCount(option("burst")) ?? 0 }];
}

const directiveParsers = new Map<string, (args: readonly string[]) => ParsedDirectives>([
  ["more_set_headers", headerLinesParser("response")],
  ["more_clear_headers", headerLinesParser("response")],
  ["proxy_hide_header", headerLinesParser("response")],
  ["add_header", ([name, value]) => parseHeaderEdit("response", name, value, true)],
  ["more_set_input_headers", headerLinesParser("request")],
  ["more_clear_input_headers", headerLinesParser("request")],
  ["proxy_set_header", ([name, value]) => parseHeaderEdit("request", name, value)],
  ["grpc_set_header", ([name, value]) => parseHeaderEdit("request", name, value)],
  ["allow", addressRuleParser(true)],
  ["deny", addressRuleParser(false)],
  ["return", parseReturn],
  ["internal", () => [{ kind: "denial", status: 404 }]],
  ["rewrite", parseRewriteDirective],
  ["limit_req", parseLimitReq],
  [
    "client_max_body_size",
    ([size = ""]) => (parseBytes(size) === undefined ? undefined : [annotation("proxy-body-size", size)]),
  ],
  ["proxy_read_timeout", timeoutParser("proxy-read-timeout")],
  ["grpc_read_timeout", timeoutParser("proxy-read-timeout")],
  ["proxy_send_timeout", timeoutParser("proxy-send-timeout")],
  ["grpc_send_timeout", timeoutParser("proxy-send-timeout")],
]);

/** Statements that cannot keep a client out. Any other statement may be a guard. */
const nonGuardDirectives =
  /^(?:if|location|set|resolver|lua_shared_dict|limit_\w+_(?:zone|status)|sub_filter\w*|proxy_(?:cache\w*|no_cache|ignore_headers|cookie\w+|redirect|intercept_errors)|expires|etag|gzip\w*|brotli\w*|add_header|more_(?:set|clear)_headers|charset|default_type|error_page|error_log|log_format|large_client_header_buffers|\w+_timeout)$/;

function mayGuard({ name, args, block = [] }: Directive, isInLocation = false): boolean {
  if (["map", "geo", "upstream"].includes(name)) return false;
  if (isInLocation && (/^proxy_(?:pass|set_header)$/.test(name) || (name === "return" && args[0] === "200")))
    return false;
  return (
    !(nonGuardDirectives.test(name) || ignorableDirectives.test(name)) ||
    block.some((inner) => mayGuard(inner, name === "location"))
  );
}

const adviceByPattern: readonly (readonly [RegExp, string])[] = [
  [/_by_lua/, "do it in the application, or in a server for ExternalAuth"],
  [/sub_filter/, "change the content in the application"],
  [/proxy_cache/, "write a rule with an HTTPFilter of the form cache"],
  [/proxy_pass/, "write a route of its own for the path"],
  [/modsecurity/, "put a WAF in front of the Gateway"],
];

const unknownDirective = (directive: Directive): ParsedDirective => ({
  kind: "unknown",
  text: directive.text.replaceAll(/\s+/g, " ").trim(),
  mayGuard: mayGuard(directive),
  advice:
    adviceByPattern.find(([pattern]) => pattern.test(directive.text))?.[1] ?? "write a rule or an HTTPFilter for it",
});
