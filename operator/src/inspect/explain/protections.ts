// Says why we reroute a request, remove its header or ignore its exception: docs/reference/protections.md
import type { Route as SentRoute } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { conditionOfPath, holds, reasonOfRemoval, refusals } from "../../access/index.ts";
import type { FilterException, PathMatch, RequestFilter, Route } from "../../core/ir/index.ts";
import { matchesRegex } from "../../core/replay/index.ts";
import {
  anyParameters,
  credentialName,
  disguisesOf,
  isUnambiguousPath,
  overridingHeaders,
} from "../../filters/index.ts";
import { type Context, isVisible, nameOf, refOf, sourceOf } from "./context.ts";
import type { Draft } from "./draft.ts";
import { isSkipped } from "./filter-sources.ts";
import { mismatchOf } from "./lost.ts";
import type { Request } from "./replay/index.ts";

export const refusalAt = (route: SentRoute | undefined) =>
  Object.entries(refusals).find(([name]) => name === route?.name)?.[1];

/** Says why a rule gets a request that its match does not take. */
export function tellReading({ steps }: Draft, rule: Route, request: Request): void {
  const by = mismatchOf(rule, request)?.by;
  const spelling = matchesRegex(anyParameters, request.path)
    ? "matches without its parameters (;) and kept slashes, which a guarded or failing rule ignores"
    : "matches in another case, as the backend may read it";
  if (by === "path") steps.push({ label: "path", text: spelling });
  if (by === "method") steps.push({ label: "method", text: "matches with the method that an override header names" });
}

export function tellRemovals({ steps }: Draft, route: SentRoute, rule: Route, { headers }: Request): void {
  for (const name of route.requestHeadersToRemove.filter((each) => headers.has(each))) {
    const reason = rule.requestHeaders?.remove.includes(name) ? undefined : reasonOfRemoval(name);
    if (reason) steps.push({ label: "header", text: `${name} is removed, because ${reason}` });
  }
}

/** Says why a filter runs for a request that matches its exception as written. */
export function tellExceptions(context: Context, draft: Draft, filters: readonly RequestFilter[], request: Request) {
  for (const { filter, origin, except } of filters) {
    if (origin === undefined || except === undefined || !isVisible(context, refOf(origin))) continue;
    const [name, source] = [nameOf(context, refOf(origin)), sourceOf(context, refOf(origin))];
    if (draft.steps.some((step) => step.object === source.object && isSkipped(step))) continue;
    const [reason] =
      filter === credentialName ? withheld(except, request) : except.flatMap((each) => ignored(each, request));
    if (reason) draft.steps.push({ label: "except", text: `${name} ${reason}`, ...source });
  }
}

const withheld = (except: readonly FilterException[], { path }: Request): readonly string[] =>
  except.some((each) => each.path) && !isUnambiguousPath(path) && matchesRegex(disguisesOf(except), path)
    ? ["adds no credential, because the backend may read the path as an excepted one"]
    : [];

function ignored({ path, methods, unless, clients, hostnames, routes }: FilterException, request: Request) {
  const takes = (match: PathMatch) =>
    holds(conditionOfPath(match), new Map([["path", [request.path.replace(/\?.*/, "")]]]));
  if ((clients ?? hostnames) || (path && !takes(path)) || methods?.includes(request.method) === false) return [];
  const because = (cause: string) => [`ignores its exception, because ${cause}`];
  if (unless?.some((rule) => takes(rule.path))) return because("the rule could take the request to something guarded");
  if (routes) return [];
  if (methods && overridingHeaders.method.some((name) => request.headers.has(name)))
    return because("an override header names another method");
  return path && !isUnambiguousPath(request.path) ? because("the backend may read the path as another") : [];
}
