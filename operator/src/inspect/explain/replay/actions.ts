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
  if (action.prefixRewrite !== "") request.path = withPrefix(route, action.prefixRewrite, request.path);
  if (action.regexRewrite !== undefined) request.path = substitute(action.regexRewrite, request.path);
  if (action.pathRewrite === "") return;
  const path = format(action.pathRewrite);
  if (path === undefined) throw new CannotSay("a path_rewrite with commands");
  request.path = path + splitPath(request.path).query;
}

function withPrefix({ match }: Route, prefix: string, whole: string): string {
  const matched = match?.pathSpecifier.value;
  return prefix + (typeof matched === "string" ? whole.slice(matched.length) : splitPath(whole).query);
}

function substitute({ pattern, substitution }: RegexMatchAndSubstitute, whole: string): string {
  const { path, query } = splitPath(whole);
  return replaceRegex(pattern?.regex ?? "", substitution, path) + query;
}

/** The statuses, in the order of Envoy's RedirectResponseCode. */
const redirectStatuses = [301, 302, 303, 307, 308];

export function applyRedirectAction(route: Route, action: RedirectAction, request: ReplayRequest): LocalResponse {
  const sentScheme = headerOf(request, "x-forwarded-proto");
  const scheme =
    action.schemeRewriteSpecifier.case === "schemeRedirect" ? action.schemeRewriteSpecifier.value : sentScheme;
  const port = action.portRedirect === 0 ? "" : `:${action.portRedirect}`;
  const dropsPort =
    port !== "" || (scheme !== sentScheme && request.authority.endsWith(sentScheme === "https" ? ":443" : ":80"));
  const host = action.hostRedirect || (dropsPort ? withoutPort(request.authority) : request.authority);
  const path = redirectPath(route, action, action.stripQuery ? splitPath(request.path).path : request.path);
  const url = `${scheme}://${host}${port}${path.startsWith("/") ? "" : "/"}${path}`;

  const headers: HeaderLines = new Map([["location", [url]]]);
  editHeaders(headers, route.responseHeadersToRemove, route.responseHeadersToAdd, (format) => {
    const [start, pattern, substitution = ""] = readsLocation.exec(format) ?? [];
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

const readsLocation =
  /^%(?:RESP\(location\)|CEL\(re\.extract\(response\.headers\['location'\], r'([^']*)', r'([^']*)'\)\))%/;

function redirectPath(route: Route, { pathRewriteSpecifier: change }: RedirectAction, path: string): string {
  switch (change.case) {
    case "pathRedirect":
      return change.value.includes("?") ? change.value : change.value + splitPath(path).query;
    case "prefixRewrite":
      return withPrefix(route, change.value, path);
    case "regexRewrite":
      return substitute(change.value, path);
    default:
      return path;
  }
}
