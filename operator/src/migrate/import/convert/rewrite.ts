// Converts nginx's rewrites, redirects and fixed responses to filters of an HTTPRoute's rule.
import type { HTTPPathModifier } from "@gatewright/crd-types/gateway/v1";
import type { HttpScheme } from "../nginx/locations.ts";
import { re2GroupCount } from "../nginx/patterns.ts";
import type { NginxRewrite } from "../nginx/snippet.ts";
import { expandVariables, hostVariables, schemeVariables } from "../nginx/values.ts";
import { type LocationMatch, matchesEveryPath, parsePrefixPattern, withoutNegativeLookahead } from "./matches.ts";
import { blockLocation, type ConvertedFilter, type LocationScope, noteSubject } from "./scope.ts";

export type SourceRewrite = NginxRewrite & { readonly topic: string };
export type ConvertedRewrite = { readonly path?: HTTPPathModifier; readonly filters: readonly ConvertedFilter[] };

export const noRewrite: ConvertedRewrite = { filters: [] };

/** Whether the pattern matches all paths of the location. */
export const isUnconditional = ({ topic, pattern }: SourceRewrite): boolean =>
  topic === "rewrite-target" || matchesEveryPath(pattern);

/** Converts a rewrite to the simplest path modifier or filter that does the same. Undefined if there is none. */
function convertPathRewrite(rewrite: SourceRewrite, match: LocationMatch): ConvertedRewrite | undefined {
  const pattern = withoutNegativeLookahead(rewrite.pattern);
  const groups = re2GroupCount(pattern) ?? 0;
  const target =
    rewrite.target.replaceAll(/\$(\d)/g, (group, number: string) => (Number(number) <= groups ? group : "")) || "/";
  if (/[?#\s]|\$(?![1-9])/.test(target)) return undefined;
  if (!target.startsWith("/")) {
    // A replacement must begin with a slash, so the slash moves out of the first group.
    const moved = pattern
      .replace(/^\^?\(\.\*\)/, "^(/.*)")
      .replace(/^((?:\(\?i\))?[^(]*)\(\/(?![?*+])([^|()]*)\)(?![?*+{])/, "$1/($2)");
    return target.startsWith("$1") && moved !== pattern
      ? convertPathRewrite({ ...rewrite, pattern: moved, target: `/${target}` }, match)
      : undefined;
  }
  if (!target.includes("$") && (isUnconditional(rewrite) || rewrite.status !== undefined))
    return { path: { type: "ReplaceFullPath", replaceFullPath: target }, filters: [] };
  const { start, rest } = parsePrefixPattern(pattern.replace(/^(?:\(\?i\))?\^/, "")) ?? {};
  if (start === "" && target === `/${rest}`) return noRewrite;
  if (match.type === "PathPrefix" && match.value === start && target === `/${rest}`)
    return { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/" }, filters: [] };
  return { filters: [{ purpose: "rewrite", spec: { pathRewrite: { pattern, replacement: target } } }] };
}

export function convertRewrite(scope: LocationScope, rewrite: SourceRewrite, match: LocationMatch): ConvertedRewrite {
  const { notes, location } = scope;
  const { topic, target } = rewrite;
  const change = rewrite.keepsQuery ? convertPathRewrite(rewrite, match) : undefined;
  if (change === undefined)
    blockLocation(
      scope,
      topic,
      `${target} is not a path with groups: a rewrite cannot use variables or change the query`,
    );
  else if (change.path?.type !== "ReplaceFullPath") noteEncoding(scope, topic);
  else if (topic === "rewrite-target" && location.type !== "Exact" && !location.path.endsWith("$"))
    notes.confirm(
      noteSubject(scope, topic),
      `every request that matches ${location.path} reaches the Service as ${change.path.replaceFullPath}, as in nginx; this does not strip a prefix`,
    );
  return change ?? noRewrite;
}

const noteEncoding = (scope: LocationScope, topic: string): void =>
  scope.notes.add(
    noteSubject(scope, topic, "encoded-rewrite"),
    "differs",
    "the new path stays percent-encoded; nginx decodes /a%40b to /a@b",
  );

export type Redirect = { readonly filters: readonly ConvertedFilter[]; readonly location?: string };

const redirectUrlPattern = /^(?:(https?):\/\/(?:\$host|([a-zA-Z0-9.-]+))(?::(\d+))?)?([/$?#].*)?$/;
const requestPathSuffix = /^([^$?]*)\$(?:request_uri|uri(?:\$is_args\$args)?)$/;

export function convertRedirect(
  scope: LocationScope,
  rewrite: SourceRewrite,
  match: LocationMatch,
  scheme: HttpScheme,
): Redirect | undefined {
  const { topic, keepsQuery } = rewrite;
  if (rewrite.content !== undefined) return convertDirectResponse(rewrite);
  const url = expandVariables(rewrite.target, (name) =>
    schemeVariables.includes(name) ? scheme : hostVariables.includes(name) ? "$host" : undefined,
  );
  const [whole, targetScheme = scheme, hostname, port, target = "/"] = redirectUrlPattern.exec(url) ?? [];
  const pathPrefix = requestPathSuffix.exec(target)?.[1];
  // RequestRedirect has no field for a query or a fragment, so a fixed URL that has one is set as the Location header.
  const isVerbatim = /^[^$]*[?#][^$]*$/.test(url) && !keepsQuery;
  const pathRewrite =
    pathPrefix === undefined ? { ...rewrite, target } : { ...rewrite, pattern: "^/(.*)", target: `${pathPrefix}/$1` };
  const change = isVerbatim ? noRewrite : convertPathRewrite(pathRewrite, match);
  const statusCode = ([301, 302, 303, 307, 308] as const).find((status) => status === rewrite.status);
  if (whole === undefined || change === undefined || statusCode === undefined) {
    blockLocation(scope, topic, `a RequestRedirect cannot return ${rewrite.status} with ${rewrite.target}`);
    return undefined;
  }
  if (/\$(?:\d|uri)/.test(target)) noteEncoding(scope, topic);
  if (!keepsQuery && !isVerbatim && !/\$(?:request_uri|args)/.test(target))
    scope.notes.add(
      noteSubject(scope, topic, "redirect-query"),
      "differs",
      "the redirect keeps the query; nginx drops it",
    );
  return {
    filters: [
      {
        type: "RequestRedirect",
        requestRedirect: {
          ...redirectOrigin(targetScheme, hostname, port),
          ...(change.path && { path: change.path }),
          statusCode,
        },
      },
      ...change.filters,
    ],
    ...(isVerbatim && { location: url }),
  };
}

function convertDirectResponse({ status = 200, content }: SourceRewrite): Redirect {
  const directResponse = { status, ...(status !== 204 && content?.body && content) };
  return { filters: [{ purpose: "answer", spec: { directResponse } }] };
}

const redirectOrigin = (scheme: string, hostname: string | undefined, port: string | undefined) =>
  ({
    scheme: scheme === "https" ? "https" : "http",
    ...(hostname && { hostname: hostname.toLowerCase() }),
    ...(port && { port: Number(port) }),
  }) as const;
