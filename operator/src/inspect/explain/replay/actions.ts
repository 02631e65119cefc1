// Simulates Envoy's router for `explain`: the header edits, rewrites and redirects of a matched route.
import type {
  RedirectAction,
  Route,
  RouteAction,
  WeightedCluster_ClusterWeight,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { RegexMatchAndSubstitute } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/regex_pb";
import type { LocalResponse } from "../explanation.ts";
import {
  addHeader,
  CannotSay,
  editHeaders,
  formatterOf,
  type HeaderLines,
  headerOf,
  replaceRegex,
  type ReplayRequest,
  splitPath,
  withoutPort,
} from "../../../core/replay/index.ts";

/** Turns the request into the one that the backend receives. */
export function applyRouteAction(
  route: Route,
  action: RouteAction,
  share: WeightedCluster_ClusterWeight | undefined,
  request: ReplayRequest,
): void {
  const format = formatterOf(request);
  for (const level of share === undefined ? [route] : [share, route])
    editHeaders(request.headers, level.requestHeadersToRemove, level.requestHeadersToAdd, format);
  // These headers are instructions for the router, which removes them.
  for (const name of ["x-envoy-retry-on", "x-envoy-retry-grpc-on", "x-envoy-upstream-stream-duration-ms"])
    request.headers.delete(name);

  const host = share?.hostRewriteSpecifier.value ?? action.hostRewriteSpecifier.value;
  if (typeof host === "string") {
    if (action.appendXForwardedHost && headerOf(request, "x-forwarded-host").split(",").at(-1) !== request.authority)
      addHeader(request.headers, "x-forwarded-host", request.authority);
    request.authority = host;
  }
  if (action.prefixRewrite !== "") request.path = replaceMatchedPrefix(route, action.prefixRewrite, request.path);
  if (action.regexRewrite !== undefined) request.path = applyRegexRewrite(action.regexRewrite, request.path);
  if (action.pathRewrite === "") return;
  const path = format(action.pathRewrite);
  if (path === undefined) throw new CannotSay("a path_rewrite with commands");
  request.path = path + splitPath(request.path).query;
}

function replaceMatchedPrefix({ match }: Route, prefix: string, pathAndQuery: string): string {
  const matched = match?.pathSpecifier.value;
  return prefix + (typeof matched === "string" ? pathAndQuery.slice(matched.length) : splitPath(pathAndQuery).query);
}

function applyRegexRewrite({ pattern, substitution }: RegexMatchAndSubstitute, pathAndQuery: string): string {
  const { path, query } = splitPath(pathAndQuery);
  return replaceRegex(pattern?.regex ?? "", substitution, path) + query;
}

/** The statuses, in the order of Envoy's RedirectResponseCode. */
const redirectStatuses = [301, 302, 303, 307, 308];

export function applyRedirectAction(route: Route, action: RedirectAction, request: ReplayRequest): LocalResponse {
  const requestScheme = headerOf(request, "x-forwarded-proto");
  const scheme =
    action.schemeRewriteSpecifier.case === "schemeRedirect" ? action.schemeRewriteSpecifier.value : requestScheme;
  const port = action.portRedirect === 0 ? "" : `:${action.portRedirect}`;
  const dropsPort =
    port !== "" || (scheme !== requestScheme && request.authority.endsWith(requestScheme === "https" ? ":443" : ":80"));
  const host = action.hostRedirect || (dropsPort ? withoutPort(request.authority) : request.authority);
  const path = redirectPath(route, action, action.stripQuery ? splitPath(request.path).path : request.path);
  const url = `${scheme}://${host}${port}${path.startsWith("/") ? "" : "/"}${path}`;

  const headers: HeaderLines = new Map([["location", [url]]]);
  editHeaders(headers, route.responseHeadersToRemove, route.responseHeadersToAdd, (format) => {
    const [start, pattern, substitution = ""] = locationFormatPattern.exec(format) ?? [];
    const rest = formatterOf(request)(format.slice(start?.length));
    if (start === undefined || rest === undefined) return rest;
    return (pattern === undefined ? url : replaceRegex(pattern, substitution, url)) + rest;
  });
  const location = headers.get("location")?.[0];
  return {
    status: redirectStatuses[action.responseCode] ?? 301,
    details: "direct_response",
    ...(location !== undefined && { location }),
  };
}

const locationFormatPattern =
  /^%(?:RESP\(location\)|CEL\(re\.extract\(response\.headers\['location'\], r'([^']*)', r'([^']*)'\)\))%/;

function redirectPath(route: Route, { pathRewriteSpecifier: change }: RedirectAction, path: string): string {
  switch (change.case) {
    case "pathRedirect":
      return change.value.includes("?") ? change.value : change.value + splitPath(path).query;
    case "prefixRewrite":
      return replaceMatchedPrefix(route, change.value, path);
    case "regexRewrite":
      return applyRegexRewrite(change.value, path);
    default:
      return path;
  }
}
