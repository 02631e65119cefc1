import { HeaderValueOption_HeaderAppendAction } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import {
  RedirectAction_RedirectResponseCode,
  type RedirectActionSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { filtersOfRoute, type RedirectAction, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { keepsPath } from "../../filters/index.ts";
import { escapePercent, type HeaderOptionInit } from "./headers.ts";
import { pathEdit } from "./path-edit.ts";
import type { Init } from "../../core/proto/index.ts";

type RedirectInit = Init<typeof RedirectActionSchema>;

export function buildRedirect(action: RedirectAction, match: Route["match"]): RedirectInit {
  return {
    ...(action.scheme === undefined
      ? {}
      : { schemeRewriteSpecifier: { case: "schemeRedirect", value: action.scheme } as const }),
    hostRedirect: action.host ?? "",
    portRedirect: action.port ?? 0,
    ...(action.path === undefined ? {} : { pathRewriteSpecifier: pathRewrite(match, action.path) }),
    stripQuery: action.query !== undefined,
    responseCode: responseCodes[action.status],
  };
}

/**
 * On a host with an exact name, a redirect to its scheme's default port can state that name. It then needs no
 * expression, which Envoy would compile again at each edit of the table.
 */
export function withKnownHost(route: Route, { host, rerouting, filters = [] }: VirtualHost): Route {
  if (route.action.kind !== "redirect" || route.action.host !== undefined || host.includes("*")) return route;
  const { port, ...action } = route.action;
  const isDefault = (action.scheme === "https" && port === 443) || (action.scheme === "http" && port === 80);
  // What may change a request's path may also change its host.
  const keepsHost = rerouting === undefined && [...filters, ...filtersOfRoute(route)].every(keepsPath);
  return isDefault && keepsHost ? { ...route, action: { ...action, host } } : route;
}

/**
 * Completes `Location`. It removes the scheme's default port, because Envoy keeps the request's port unless one is
 * configured, and always writes a configured one. It also appends the redirect's query and fragment, which Envoy would
 * put before the rest of the request's path or query.
 */
export function locationEdits({ host, port, query, fragment }: RedirectAction): readonly HeaderOptionInit[] {
  const mayHaveDefaultPort = host === undefined && (port === undefined || port === 80 || port === 443);
  const queryAndFragment = (query ? `?${query}` : "") + (fragment === undefined ? "" : `#${fragment}`);
  if (!mayHaveDefaultPort && queryAndFragment === "") return [];
  const value = (mayHaveDefaultPort ? stripDefaultPortFormat : "%RESP(location)%") + escapePercent(queryAndFragment);
  return [
    { header: { key: "location", value }, appendAction: HeaderValueOption_HeaderAppendAction.OVERWRITE_IF_EXISTS },
  ];
}

const defaultPortPattern = String.raw`^(?:(http://[^/]*?)(?::80)?|(https://[^/]*?)(?::443)?)(/.*)$`;

const stripDefaultPortFormat = String.raw`%CEL(re.extract(response.headers['location'], r'${defaultPortPattern}', r'\1\2\3'))%`;

function pathRewrite(
  match: Route["match"],
  change: NonNullable<RedirectAction["path"]>,
): NonNullable<RedirectInit["pathRewriteSpecifier"]> {
  const edit = pathEdit(match.path, change);
  switch (edit?.kind) {
    case undefined:
      return { case: undefined };
    case "replace":
      return { case: "pathRedirect", value: edit.path };
    case "prefix":
      return { case: "prefixRewrite", value: edit.prefix };
    case "regex":
      return {
        case: "regexRewrite",
        value: { pattern: { regex: edit.pattern }, substitution: edit.substitution },
      };
  }
}

const { MOVED_PERMANENTLY, FOUND, SEE_OTHER, TEMPORARY_REDIRECT, PERMANENT_REDIRECT } =
  RedirectAction_RedirectResponseCode;
const responseCodes = {
  301: MOVED_PERMANENTLY,
  302: FOUND,
  303: SEE_OTHER,
  307: TEMPORARY_REDIRECT,
  308: PERMANENT_REDIRECT,
} as const;
