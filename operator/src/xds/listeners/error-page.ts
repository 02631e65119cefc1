// The page that a browser gets for the errors that Envoy returns itself.
//
// It is a local reply mapper, so only local replies pay for it, and filters such as `errorPages` can still replace it.
// It depends only on the status: the reason would tell unauthenticated clients about the cluster. It is part of the
// filter chain, so any edit of this file's output drains the connections of each Gateway that has the page.
import { HeaderValueOption_HeaderAppendAction as Append } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { ResponseMapperSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { Init } from "../../core/proto/index.ts";
import { textFormat } from "../../filters/index.ts";
import { allLogFilters, celLogFilter, headerLogFilter, statusAtLeast } from "../observability/log-filter.ts";

const textByStatus = {
  401: ["Login required", "You must log in to see this page."],
  403: ["Access denied", "You are not allowed to see this page."],
  404: ["Page not found", "Check the address."],
  408: ["The request took too long", "Check your connection, and try again."],
  413: ["Too much data", "What you sent is larger than this site accepts."],
  429: ["Too many requests", "Wait a moment, and try again."],
  504: ["The site took too long to answer", "Try again later."],
};

const htmlLiteralOf = ([title, advice]: readonly string[]) => `'${title}</h1><p>${advice}'`;

const messageCel = [
  ...Object.entries(textByStatus).map(([status, each]) => `response.code == ${status} ? ${htmlLiteralOf(each)}`),
  `response.code < 500 ? ${htmlLiteralOf(["The request was refused", "This site cannot serve it."])}`,
  htmlLiteralOf(["The site is unavailable", "The problem is on our side. Try again later."]),
].join(" : ");

/**
 * A client may choose its request ID, and Envoy cannot escape HTML. So the page omits an ID that could be markup or a
 * message.
 */
const requestIdCel = `'x-request-id' in request.headers && size(request.id) <= 128 && request.id.matches('^[-A-Za-z0-9_.:=+/|]+$') ? request.id : 'not shown'`;

/**
 * The Content Security Policy is in the page and not in a header, since a header would also apply to a page that
 * replaces this one.
 */
const pageTemplate = [
  '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">',
  `<meta http-equiv="content-security-policy" content="default-src 'none'; style-src 'unsafe-inline'">`,
  "<title>Error %RESPONSE_CODE%</title><style>html{color-scheme:light dark;font:1rem/1.5 system-ui,sans-serif}",
  "main{max-width:36rem;margin:18vh auto;padding:1rem;overflow-wrap:anywhere}code{display:inline-block;user-select:all}</style>",
  `<main><h1>%CEL(${messageCel})%</p><p><small>Error %RESPONSE_CODE%, request ID <code>%CEL(${requestIdCel})%</code></small></p></main></html>\n`,
].join("");

/**
 * Parts of the response code details of the replies whose bodies Envoy writes itself. Scripts, modules and servers
 * write their own bodies, and choose any details. Each pattern is short, since Envoy limits its size.
 */
const envoyReplyDetailPatterns = [
  "^(direct_response|route_not_found|cluster_not_found|no_healthy_|upstream_|overload)",
  "^(rbac_|jwt_authn_|csrf_|fault_filter_|body_size_|denied_by_adm|wasm_fail|path_norm)",
  "(_basic_auth|_api_key|client_not_allowed|_rate_limited|_timeout|_too_large)$",
  "^(ext_authz_error|ext_proc_error|rate_limiter_|cdn_loop_|request_payload_)",
];

/** A script has responded without a body, as `forwardAuth` does while its server is down. */
const isEmptyLuaReplyCel = `response.code_details == 'lua_response' && (!('content-length' in response.headers) || response.headers['content-length'] == '0')`;

const isEnvoyReplyCel = [
  ...envoyReplyDetailPatterns.map((pattern) => `response.code_details.matches('${pattern}')`),
  isEmptyLuaReplyCel,
].join(" || ");

/**
 * A client that is not a browser although its `Accept` has `text/html`: it refuses HTML, calls gRPC, or sends the
 * default `Accept` of older Java.
 */
const isNonBrowserCel = [
  "request.headers['accept'].matches('text/html[^,]*; *[qQ]=0[.0]* *(,|;|$)')",
  "request.headers['accept'].contains(', *; q=.2')",
  "'content-type' in request.headers && request.headers['content-type'].startsWith('application/grpc')",
].join(" || ");

export const buildErrorPage = (): Init<typeof ResponseMapperSchema> => ({
  filter: allLogFilters([
    statusAtLeast(400),
    headerLogFilter("accept", "contains", "text/html"),
    celLogFilter(`!(${isNonBrowserCel})`),
    // A `directResponse` with a body has its content type by now.
    celLogFilter(`!('content-type' in response.headers) && (${isEnvoyReplyCel})`),
  ]),
  headersToAdd: [{ header: { key: "cache-control", value: "no-store" }, appendAction: Append.ADD_IF_ABSENT }],
  bodyFormatOverride: { format: textFormat(pageTemplate), contentType: "text/html; charset=utf-8" },
});
